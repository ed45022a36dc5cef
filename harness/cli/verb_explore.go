package cli

import (
	"context"
	"flag"
	"fmt"
	"os"

	"zeyrho/harness/matrix"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cmdline"
)

func runExplore(ctx context.Context, args []string) (int, error) {
	fs := cmdline.Flags("explore", `Runs small concurrent programs on the stores of step 02, in every interleaving, and
checks each result. It prints a report as JSON. To see a lost update:

  go run ./harness explore -what lost-update -story`)
	fs.String("what", "locked", "the `store`: locked, sharded or mapped; or lost-update, a program with a race")
	fs.String("schedule", "", "run only this schedule, given as `PROGRAM:SCHEDULE` by an earlier report with the same -what")
	fs.Bool("story", false, "print the first failing schedule as text, and exit with status 0")
	return runInDriver(ctx, fs, args)
}

func runCrash(ctx context.Context, args []string) (int, error) {
	fs := cmdline.Flags("crash", `Injects a power failure or a disk error at every point in a run of step 04, and checks
how the store recovers from each. It prints a report as JSON. To see a disk that only
claims to have synced:

  go run ./harness crash -what lying-sync -shrink -story`)
	fs.String("what", "power", "the `fault`: power, errors, rot or lying-sync")
	fs.String("sync", "batch", "`when` the store syncs: batch, interval or never")
	fs.Uint64("seed", 1, "the random seed")
	fs.Int("states", 2000, "roughly how many crash states to try")
	fs.Bool("shrink", false, "minimise a failing plan")
	fs.String("plan", "", "run only the plan in this `file`, from an earlier report")
	fs.Bool("story", false, "print the failure as text")
	return runInDriver(ctx, fs, args)
}

// runInDriver parses args, and hands the flags to the driver's verb of the same name.
func runInDriver(ctx context.Context, fs *flag.FlagSet, args []string) (int, error) {
	if err := cmdline.Parse(fs, args); err != nil {
		return cmdline.ExitUsage, err
	}
	line := []string{fs.Name()}
	fs.VisitAll(func(f *flag.Flag) { line = append(line, fmt.Sprintf("-%s=%s", f.Name, f.Value)) })

	// This builds only the driver, for steps 01 to 04. A run that is not quick may take as long as it needs.
	runner, err := matrix.NewRunner(ctx, matrix.Options{Columns: []string{"04"}, World: matrix.Sim, Size: rig.Thorough})
	if err != nil {
		return cmdline.ExitUsage, err
	}
	defer runner.Close()
	out, broken, err := runner.RunDriver(ctx, line...)
	if err != nil {
		return cmdline.ExitUsage, err
	}
	fmt.Printf("%s", out)
	if broken != "" {
		fmt.Fprintln(os.Stderr, broken)
		return cmdline.ExitViolation, nil
	}
	return cmdline.ExitOK, nil
}
