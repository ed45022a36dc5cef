package matrix_test

import (
	"flag"
	"io/fs"
	"os"
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/batch"
	"zeyrho/harness/matrix/report"
	"zeyrho/harness/matrix/result"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/progress"
)

// repeats holds the flags -seed, -seeds and -full.
var repeats = func() *batch.Flags {
	var f batch.Flags
	f.Register(flag.CommandLine)
	return &f
}()

// TestMatrix has a subtest for each cell, named SCENARIO/STEP/WORLD. It runs only if -run selects it:
//
//	go test ./harness/matrix -run 'Matrix/kill-restart/04'
//	go test ./harness/matrix -run 'Matrix/leader-dies/07-election/sim' -seeds 20
//
// A cell that must show a bug passes if it shows that bug, and no other.
func TestMatrix(t *testing.T) {
	if flag.Lookup("test.run").Value.String() == "" {
		t.Skip("takes minutes, so it runs only with -run, as in -run Matrix/kill-restart/04; in CI, the job matrix runs the scenarios")
	}
	require.NoError(t, repeats.Check())
	root, err := real.Root(".")
	require.NoError(t, err)
	t.Chdir(root) // so that the history of a failure goes to .build/runs
	dependOn(t, "steps", "harness")

	// Each selected subtest pauses in t.Parallel until this function has returned. So only their steps are built.
	var columns []string
	var runner *matrix.Runner
	for _, s := range matrix.All() {
		for _, c := range s.Cells {
			if c.Expect == matrix.NA {
				continue
			}
			t.Run(path.Join(s.Name, c.Column, c.World), func(t *testing.T) {
				columns = append(columns, c.Column)
				t.Parallel()
				if runner == nil {
					t.Fatal("the programs were not built")
				}
				testCell(t, runner, repeats.Jobs(s.Name, c))
			})
		}
	}
	if columns == nil {
		return
	}
	runner, err = matrix.NewRunner(t.Context(), matrix.Options{Size: repeats.Size(rig.Quick), Columns: columns})
	require.NoError(t, err)
	t.Cleanup(func() { runner.Close() })
}

// testCell runs the jobs of one cell. Any result but the expected one fails the test, even an inconclusive one.
func testCell(t *testing.T, runner *matrix.Runner, jobs []batch.Job) {
	b := batch.Batch{Runner: runner, Progress: new(progress.Bar)}
	runs, err := b.Run(t.Context(), jobs)
	require.NoError(t, err)
	for _, r := range runs {
		switch {
		case !r.OK:
			var findings strings.Builder
			report.WriteFindings(&findings, r.Job.Cell, r.Findings)
			t.Errorf("seed %d: %s\n%s\n%shistory: %s\nto replay it: %s", r.Seed, r.Mark(), r.Job.Cell.Asks, &findings, r.History, r.Replay())
		case r.Look() == result.Planned:
			t.Logf("seed %d: the bug shows, as expected. %s", r.Seed, matrix.Planned(r.Column, r.Why, r.FixedBy))
		}
	}
}

// dependOn makes Go's cached result depend on the files in some folders. Go sees the folders that a test reads, but
// not the sources of a program that the test builds.
func dependOn(t *testing.T, dirs ...string) {
	t.Helper()
	for _, dir := range dirs {
		require.NoError(t, fs.WalkDir(os.DirFS(dir), ".", func(_ string, _ fs.DirEntry, err error) error { return err }))
	}
}
