package cli

import (
	"context"
	"fmt"
	"os"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/engines/search"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/progress"
)

func runSearch(ctx context.Context, args []string) (int, error) {
	fs := cmdline.Flags("search", `Model-checks a small cluster of step 07. Up to a fixed depth, it tries every order of
events: elections, writes, power failures, and messages that are delayed, duplicated,
reordered or lost. The world any-order tries every order of the requests of two
transactions over two groups of step 08. It prints the shortest run that violates a
guarantee, if there is one.

There should be none. To see one, plant a bug:

  go run ./harness search -world two-ends -bug 07n
  go run ./harness search -world any-order -bug 08x44`)
	world := fs.String("world", "", "the world to start from; all worlds if empty")
	bug := fs.String("bug", "", "plant the bug with this `id` or name first (see mutants)")
	file := fs.String("json", "", "write the reports as JSON to this `file` (- for standard output)")
	if err := cmdline.Parse(fs, args); err != nil {
		return cmdline.ExitUsage, err
	}
	worlds := search.Worlds()
	if *world != "" {
		w, err := search.Find(*world)
		if err != nil {
			return cmdline.ExitUsage, err
		}
		worlds = []search.World{w}
	}
	bar := progress.New(len(worlds))
	bar.Show(0, "building the programs")
	defer bar.Clear()
	runner, err := openRunner(ctx, *bug, matrix.Options{Columns: []string{}})
	if err != nil {
		return cmdline.ExitUsage, err
	}
	defer runner.Close()
	status := cmdline.ExitOK
	var all []search.Report
	for i, w := range worlds {
		bar.Show(i, w.Name)
		r, err := searchWorld(ctx, runner, w.Name)
		if err != nil {
			return cmdline.ExitUsage, err
		}
		if all = append(all, r); r.Verdict != check.Pass {
			status = cmdline.ExitViolation
		}
		if *file != "-" {
			bar.Above(os.Stdout, fmt.Sprintf("%s\n%s%s\n", w.Question, r.Narrative, r.Summary()))
		}
	}
	return status, writeJSON(*file, all)
}

// searchWorld has the driver search a world. The driver does it because it is rebuilt with every planted bug.
func searchWorld(ctx context.Context, runner *matrix.Runner, world string) (search.Report, error) {
	return matrix.DriverReport[search.Report](ctx, runner, "search", "-what", world)
}
