package steptest

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"time"

	"zeyrho/harness/internal/cmdline"
	"zeyrho/harness/internal/feature"
	"zeyrho/harness/internal/matrix/gotest"
	"zeyrho/harness/internal/matrix/result"
	"zeyrho/harness/internal/text/describe"
	"zeyrho/harness/internal/text/progress"
)

// raceStep is the step whose tests also run under the race detector: races are its lesson.
const raceStep = "02"

// runGoTests runs the step's Go tests, and sums them up. Their output goes to a file.
func (t *tester) runGoTests(ctx context.Context, bar *progress.Bar, cellsDone int) error {
	file := cmdline.Output("step-" + t.step + ".log")
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	log, err := os.Create(file)
	if err != nil {
		return err
	}
	defer log.Close()

	test := func(how string, flags ...string) error {
		bar.Show(cellsDone, "the Go tests"+how)
		packages := filepath.Join(t.root, "steps", feature.Dir(t.step), "...")
		o, err := gotest.Run(ctx, log, packages, append(flags, "-timeout", t.testTimeout().String())...)
		bar.Clear()
		if err == nil {
			t.addGoTests(o, how, file)
		}
		return err
	}
	if err := test(""); err != nil || t.step != raceStep {
		return err
	}

	bar.Show(cellsDone, "building the race detector")
	if err := t.buildWithRace(ctx); err != nil {
		bar.Clear()
		fmt.Fprintln(t.out, "  The race detector does not work here, so the tests ran only WITHOUT it:")
		t.field("    ", err.Error(), 3)
		fmt.Fprintln(t.out, "  It needs a C compiler; make doctor says how to get one.")
		return nil
	}
	return test(" under the race detector", "-race")
}

// testTimeout returns how long the tests of a package may take.
func (t *tester) testTimeout() time.Duration {
	switch {
	case t.flags.Full:
		return 4 * time.Hour
	case len(t.findings()) > 0: // a broken step's tests may hang, and its story is known already
		return time.Minute
	}
	return 10 * time.Minute
}

// buildWithRace finds out whether the race detector works, by trying. Go's cache keeps the result.
func (t *tester) buildWithRace(ctx context.Context) error {
	cmd := exec.CommandContext(ctx, "go", "build", "-race", "-o", os.DevNull, "./steps/01-map")
	cmd.Dir = t.root
	cmd.Env = append([]string{"GOGC=400"}, cmd.Environ()...) // quicker; the user's own GOGC comes later, and wins
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, out)
	}
	return nil
}

// addGoTests records and prints the outcome of one go test.
func (t *tester) addGoTests(o gotest.Outcome, how, file string) {
	if len(o.Failures) == 0 {
		t.marked(result.Good, "%s passed%s. Go's output: %s", describe.Plural(o.Passed, "Go test"), how, file)
		return
	}
	t.failures = append(t.failures, o.Failures...)
	t.marked(result.Unexpected, "%s failed%s. Go's output: %s", describe.Plural(len(o.Failures), "Go test"), how, file)
	var lines []string
	for _, f := range o.Failures {
		lines = append(lines, path.Base(f.Dir)+": "+cmp.Or(f.Test, "the whole package"))
	}
	t.list(lines, 4)
}
