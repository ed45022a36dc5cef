//go:build !nohttp

package matrix

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
)

// runToEnd runs the step's program to its end. It returns what the program printed and its exit status.
// The error says why it was cut short, if it was.
func runToEnd(r *rig.Run, input string, args ...string) (said string, status int, err error) {
	ctx, cancel := context.WithTimeout(r.Ctx, 2*rig.OpTimeout)
	defer cancel()

	program := exec.CommandContext(ctx, stepProgram(r), args...)
	program.Env = append(os.Environ(), adapterOf(r).env...)
	program.Stdin = strings.NewReader(input)
	output, _ := program.CombinedOutput() // the status says more than the error
	adapterOf(r).addCPUTime(program.ProcessState)
	return strings.TrimSuffix(string(output), "\n"), program.ProcessState.ExitCode(), ctx.Err()
}

func (o *operator) shellArgs() []string {
	return []string{"-connect", urlOf(o.a), "-group", "a", "-groups", o.file, "-timeout", rig.OpTimeout.String()}
}

// shellPatience is how long the shell waits for a group before it leaves that group out of its answer.
const shellPatience = 2 * time.Second

// runShellScript gives a new shell a script, whose lines are separated by "; ". The shell must print the lines
// in want, where … stands for any text.
func (o *operator) runShellScript(script string, want ...string) {
	o.r.ExitIfAborted()
	began := time.Now()
	said, _, err := runToEnd(o.r, strings.ReplaceAll(script, "; ", "\n")+"\n", o.shellArgs()...)
	difference := firstDifference(strings.Split(said, "\n"), want)

	e := history.Event{Node: "shell"}
	if time.Since(began) >= shellPatience {
		e = rig.LateSince(began, e)
	}
	o.r.RecordObservation(e, difference == "", "the operator typed %q%s%s", script, difference, describe.ErrorSuffix(err))
}

// firstDifference describes the first of lines that does not fit its pattern, or returns "".
func firstDifference(lines, patterns []string) string {
	for i, pattern := range patterns {
		if i == len(lines) {
			return fmt.Sprintf("; the answer ends with `%s`, and lacks the line `%s`", lines[i-1], pattern)
		}
		fits := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(pattern), "…", ".*") + "$")
		if !fits.MatchString(lines[i]) {
			return fmt.Sprintf("; line %d of the answer is `%s`, and should be `%s`", i+1, lines[i], pattern)
		}
	}
	if len(lines) > len(patterns) {
		return fmt.Sprintf("; the answer has a line too many: `%s`", lines[len(patterns)])
	}
	return ""
}

// expectReadOfOtherGroup reads a key of group b in a shell that stays open.
func (o *operator) expectReadOfOtherGroup(shell *real.Client, when string) {
	ctx, cancel := context.WithTimeout(o.r.Ctx, 2*rig.OpTimeout)
	defer cancel()
	a, err := shell.Do(ctx, history.Op{Kind: history.Get, Key: "zoe"})
	o.r.ExpectResult("addresses", errors.Join(err, errors.New(a.Error)), a.Value == "5", "%s, a shell that stays open must read zoe = 5; it got %q%s", when, cmp.Or(a.Error, a.Value), describe.ErrorSuffix(err))
}
