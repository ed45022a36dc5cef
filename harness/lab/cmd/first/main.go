// First plays the stories with which make step-N begins, and tells the failed one that is nearest to
// the reader's change.
//
// It is a program of its own, and imports no step's heart. So after a change, a reader waits only for
// the stories to compile, and not for the harness.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"

	"zeyrho/harness/lab/change"
	"zeyrho/harness/lab/debugprint"
	"zeyrho/harness/lab/player"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/feature"
)

// What test.sh is told, apart from the usual statuses.
const (
	exitNotBuilt  = 4 // the output is the compiler's
	exitUndecided = 5 // the output is the ending, unless a scenario finds harm
)

func main() { os.Exit(cmdline.Run("harness", "stories", run, os.Args[1:])) }

func run(ctx context.Context, args []string) (status int, err error) {
	var step int
	if len(args) == 1 {
		step, err = strconv.Atoi(args[0])
	}
	if err != nil || step < 1 || step > feature.LastStep() {
		return cmdline.ExitUsage, fmt.Errorf("name one step, from 1 to %d", feature.LastStep())
	}
	diverted, err := debugprint.Divert(".", "stories")
	if err != nil {
		return cmdline.ExitUsage, err
	}
	defer diverted.End()

	changed := change.Find(ctx, ".", fmt.Sprintf("%02d", step))
	opening, err := player.Open(ctx, ".", step, cmdline.Output("stories"), changed)
	if notBuilt, ok := errors.AsType[player.BuildError](err); ok {
		fmt.Print(notBuilt.Output)
		return exitNotBuilt, nil
	}
	if err != nil {
		return cmdline.ExitUsage, err
	}
	fmt.Print(opening, diverted.Note())
	switch {
	case opening.IsFinal():
		return cmdline.ExitViolation, nil
	case opening.Told().Failed():
		return exitUndecided, nil
	}
	return cmdline.ExitOK, nil
}
