package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"zeyrho/harness/lab/player"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/util/gocmd"
)

const testerPackage = "./harness/matrix/cmd/step"

// tags returns the tester's build tags. The tag nohttp is for the steps that have no server.
func (r *run) tags() string {
	if r.step <= "02" {
		return "nohttp"
	}
	return ""
}

// buildTester builds the tester, and returns its path.
func (r *run) buildTester(ctx context.Context) (program string, err error) {
	r.precompile(ctx)
	r.bar.Say("linking the test harness")
	program = cmdline.Output(strings.TrimSuffix("step-"+r.tags(), "-"))
	if out, err := gocmd.In(".").Run(ctx, "build", "-ldflags=-s -w", "-tags", r.tags(), "-o", program, testerPackage); err != nil {
		return "", r.buildFailed(ctx, out)
	}
	return program, nil
}

// precompile compiles what the tester and the step's tests import, unless Go's cache has it, and shows each
// package on the progress bar. It leaves errors to the command that needs the package.
func (r *run) precompile(ctx context.Context) {
	const isStale = `{{if and .Stale .GoFiles (not .ForTest) (ne .Name "main")}}{{.ImportPath}}{{end}}`
	r.bar.Say("checking what needs to be compiled")
	out, err := gocmd.In(".").Run(ctx, "list", "-tags", r.tags(), "-deps", "-test", "-f", isStale, testerPackage, "./steps/"+feature.Dir(r.step)+"/...")
	stale := strings.Fields(out)
	if err != nil || len(stale) == 0 {
		return
	}

	r.bar.SetTotal(len(stale))
	defer r.bar.SetTotal(0)
	r.bar.Above(r.out, "Compiling the test harness and the tests. Go caches the result for next time.\n")
	cmd := exec.CommandContext(ctx, "go", append([]string{"build", "-v", gocmd.LessGC(), "-tags", r.tags()}, stale...)...)
	started, err := cmd.StderrPipe()
	if err != nil || cmd.Start() != nil {
		return
	}
	for n, lines := 0, bufio.NewScanner(started); lines.Scan(); {
		if slices.Contains(stale, lines.Text()) {
			r.bar.Show(n, "compiling "+lines.Text())
			n++
		}
	}
	_ = cmd.Wait()
}

// runTester runs the tester, which reads the stories' report from its standard input.
func (r *run) runTester(ctx context.Context, program string, stories player.Report) error {
	report, err := json.Marshal(stories)
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, program, r.testerArgs()...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = bytes.NewReader(report), r.out, os.Stderr
	// A program built with the race detector would otherwise sleep for a second before it exits.
	cmd.Env = append(os.Environ(), "GORACE=atexit_sleep_ms=0 "+os.Getenv("GORACE"))
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) } // so that it stops its own processes
	err = cmd.Run()
	exit, hasRun := errors.AsType[*exec.ExitError](err)
	switch {
	case !hasRun:
		return err
	case exit.ExitCode() == cmdline.ExitViolation:
		return errTesterFailed
	}
	return failure(fmt.Sprintf("the test harness crashed (%v)", exit))
}

// testerArgs turns the settings of make step-N into the tester's arguments.
func (r *run) testerArgs() []string {
	args := []string{"-tests", r.step}
	if os.Getenv("FULL") != "" {
		args = append(args, "-full")
	}
	for _, name := range []string{"SEED", "SEEDS"} {
		value := os.Getenv(name)
		if number, err := strconv.ParseUint(value, 10, 64); err == nil {
			args = append(args, "-"+strings.ToLower(name), fmt.Sprint(number))
		} else if value != "" { // SEED=alice may have been exported for make problems-N
			fmt.Fprintf(r.out, "Ignoring %s=%s: it is not a number.\n", name, value)
		}
	}
	return args
}
