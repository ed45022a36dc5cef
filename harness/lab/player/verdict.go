package player

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"zeyrho/harness/lab/change"
	"zeyrho/harness/rig/feature"
)

// This file has what the two programs of make step-N share: lab/cmd/first and matrix/cmd/step.

// ParseStep returns the one step that args name, such as "04".
func ParseStep(args []string) (string, error) {
	if len(args) != 1 {
		return "", errors.New("name one step, as in: step 4")
	}
	step, err := strconv.Atoi(args[0])
	if err != nil || step < 1 || step > feature.LastStep() {
		return "", fmt.Errorf("there is no step %q; the steps are 1 to %d", args[0], feature.LastStep())
	}
	return number(step), nil
}

// Report is the result of the story tests.
type Report struct {
	Text    string // what to print, in whole lines
	Failure string // the reason for Verdict; "" if all passed
	IsFinal bool   // the failure ends the run; see Opening.IsFinal
}

// The reasons for Verdict if the tests did not run.
const (
	BuildFailed = "the build failed"
	CouldNotRun = "the tests could not run; see the error above"
)

// Verdict returns the end of a run's output. Its last line begins with PASS if failure is "", and otherwise with FAIL.
func Verdict(ctx context.Context, root, step, failure string) string {
	if failure == "" {
		return fmt.Sprintf("\nPASS step %s\n", step)
	}
	return fmt.Sprintf("%s\nFAIL step %s: %s\n", change.ExerciseNotice(ctx, root), step, failure)
}
