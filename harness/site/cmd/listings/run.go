package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"time"

	"zeyrho/harness/util/progress"
)

// bash runs a line and returns its output and its exit status.
func (s *stage) bash(ctx context.Context, line string) ([]string, int, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-c", line)
	cmd.Dir, cmd.Env = s.root, s.environment()
	cmd.WaitDelay = time.Second // in case the line left something running in the background
	out, err := cmd.CombinedOutput()
	if ctx.Err() != nil {
		return nil, 0, fmt.Errorf("%s: not done after %v", line, patience)
	}
	if _, failed := errors.AsType[*exec.ExitError](err); err != nil && !failed {
		return nil, 0, err
	}
	return outputLines([]byte(progress.WithoutNarration(string(out)))), cmd.ProcessState.ExitCode(), nil
}

// outputLines splits an output into lines, dropping trailing spaces and trailing blank lines.
func outputLines(out []byte) (lines []string) {
	for line := range strings.Lines(strings.TrimRight(string(out), " \t\r\n")) {
		lines = append(lines, strings.TrimRight(line, " \t\r\n"))
	}
	return lines
}

// cd matches a lone cd, which would have no effect on the next command.
var cd = regexp.MustCompile(`^cd [^&;|]*$`)

// run returns what the block of a run directive should hold. If the directive has a command, that
// is the command's output. Otherwise the block is a transcript of lines "$ command".
func (s *stage) run(ctx context.Context, b block) ([]string, error) {
	if server := b.directive.options["server"]; server != "" {
		if err := s.serve(ctx, server); err != nil {
			return nil, err
		}
	}
	want, err := strconv.Atoi(cmp.Or(b.directive.options["exit"], "0"))
	if err != nil {
		return nil, fmt.Errorf("exit: %w", err)
	}
	status, last := 0, ""
	run := func(command string) (lines []string, err error) {
		if status != 0 {
			return nil, fmt.Errorf("%s: exit status %d", last, status)
		}
		last = command
		if cd.MatchString(command) {
			return nil, fmt.Errorf("%s: each command is run by itself, at the root of the repository: name the path in the command that needs it", command)
		}
		lines, status, err = s.bash(ctx, command)
		return lines, err
	}
	var lines []string
	if b.directive.arg != "" {
		lines, err = run(s.real(b.directive.arg))
	} else {
		lines, err = s.transcript(b, "$ ", run)
	}
	if err == nil && status != want {
		err = fmt.Errorf("%s: exit status %d, want %d (see the option exit)\n%s", last, status, want, strings.Join(lines, "\n"))
	}
	return lines, err
}

// transcript returns a block's typed lines, which begin with prompt, and the answers that they get
// now. A line that ends in a backslash continues on the next. A blank line before a prompt is kept.
func (s *stage) transcript(b block, prompt string, ask func(string) ([]string, error)) (lines []string, err error) {
	for i := 0; i < len(b.body); i++ {
		if !strings.HasPrefix(b.body[i], prompt) {
			continue
		}
		if len(lines) > 0 && b.body[i-1] == "" {
			lines = append(lines, "")
		}
		from := i
		for strings.HasSuffix(b.body[i], `\`) && i+1 < len(b.body) {
			i++
		}
		typed := b.body[from : i+1]
		answer, err := ask(s.real(strings.TrimPrefix(strings.Join(typed, "\n"), prompt)))
		if err != nil {
			return nil, err
		}
		lines = append(lines, typed...)
		lines = append(lines, answer...)
	}
	if len(lines) == 0 {
		return nil, fmt.Errorf("no line of the block begins with %q", prompt)
	}
	return lines, nil
}
