package main

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/mistakes"
	"zeyrho/harness/judge/wasmsim"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/slow"
)

// sharedCache holds the compiled programs of all tests.
var sharedCache string

func TestMain(m *testing.M) {
	if _, isWorker := os.LookupEnv(wasmsim.WorkerVariable); isWorker {
		main()
		return
	}
	var err error
	if sharedCache, err = os.MkdirTemp("", "programs"); err != nil {
		panic(err)
	}
	defer os.RemoveAll(sharedCache)
	slow.Run(m)
}

// store is a reader's folder, and the variables that its processes get.
type store struct {
	dir string
	env []string
}

// edit gives a store a habit that is no mistake, such as a print. If old is "", it makes the file.
type edit struct{ file, old, new string }

// copyStage returns a copy of a stage, as make scratch would make it, with some edits.
func copyStage(t testing.TB, stage int, edits ...edit) store {
	return edited(t, writeStore(t, fmt.Sprintf("%02d", stage)).dir, edits)
}

// writeShape returns a right store of another shape, with some edits.
func writeShape(t testing.TB, shape string, edits ...edit) store {
	dir := filepath.Join(t.TempDir(), "mine")
	require.NoError(t, mistakes.WriteShape("../../../..", dir, shape))
	return edited(t, dir, edits)
}

func edited(t testing.TB, dir string, edits []edit) store {
	for _, e := range edits {
		file := filepath.Join(dir, e.file)
		text, _ := os.ReadFile(file)
		require.Equal(t, 1, strings.Count(string(text), e.old), "how often %s has %q", e.file, e.old)
		require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o755))
		require.NoError(t, os.WriteFile(file, []byte(strings.Replace(string(text), e.old, e.new, 1)), 0o644))
	}
	return store{dir: dir}
}

// options returns the options for a command line. Tests run side by side, so each gets one core.
func (s store) options(t testing.TB, flags ...string) options {
	o, err := parseOptions(slices.Concat([]string{"-cores", "1", "-out", t.TempDir()}, flags, []string{s.dir}), io.Discard)
	require.NoError(t, err)
	o.cache, o.env = sharedCache, s.env
	return o
}

func (s store) compile(t testing.TB) wasmsim.Compiled {
	compiled, err := wasmsim.Compile(t.Context(), s.dir, sharedCache)
	require.NoError(t, err)
	return compiled
}

// pool compiles s and returns a pool for it.
func (s store) pool(t testing.TB, workers int) *wasmsim.Pool {
	pool := wasmsim.NewPool(s.compile(t), workers)
	t.Cleanup(pool.Close)
	return pool
}

// simulate runs the command and returns its exit status and all its output.
func simulate(t testing.TB, stage int, s store, flags ...string) (int, string) {
	var output strings.Builder
	status := s.options(t, append(flags, "-stage", fmt.Sprint(stage))...).run(t.Context(), &output, &output)
	return status, output.String()
}

// requireStatus is simulate for a command that must end with an exit status.
func requireStatus(t testing.TB, want, stage int, s store, flags ...string) string {
	t.Helper()
	status, output := simulate(t, stage, s, flags...)
	require.Equal(t, want, status, output)
	return output
}

func TestOurStagesSurviveAFewSeeds(t *testing.T) {
	t.Parallel()
	for stage := wasmsim.FirstStage; stage <= wasmsim.LastStage; stage++ {
		s := copyStage(t, stage)
		before, err := os.ReadDir(s.dir)
		require.NoError(t, err)

		output := requireStatus(t, cmdline.ExitOK, stage, s, "-seeds", "3")
		assert.Contains(t, output, "with 3 seeds")
		after, err := os.ReadDir(s.dir)
		require.NoError(t, err)
		assert.Len(t, after, len(before), "nothing is written to the reader's folder")
	}
}

func TestABadCommandLineIsExplained(t *testing.T) {
	for line, want := range map[string]string{
		"-stage 3 x":                  "-stage must be from 4 to 8",
		"-challenge nope x":           "choose from pre-vote, reads, group-commit\n",
		"-challenge reads -stage 7 x": "builds on stage 08",
		"-part nope x":                "there is no part",
		"-part shards x":              "make judge-shards",
		"-part members -stage 7 x":    "builds on stage 08",
		"-part members -disk x":       "leave -disk",
		"-stage 4":                    "name one folder",
		"-stage 4 -seeds 0 x":         "-seeds must be",
		"-stage 4 -seed abc x":        `invalid value "abc"`,
		"-stage 4 -seed 0 x":          "seeds begin with 1",
		"-stage 4 -cores 999 x":       "-cores must be",
	} {
		var output strings.Builder
		assert.Equal(t, cmdline.ExitUsage, run(t.Context(), strings.Fields(line), io.Discard, &output), line)
		assert.Contains(t, output.String(), want)
	}
}

func TestAChallengeOfSeveralGroupsIsSentToTheJudge(t *testing.T) {
	var output strings.Builder
	assert.Equal(t, cmdline.ExitUsage, run(t.Context(), []string{"-challenge", "two-phase-commit", "x"}, io.Discard, &output))
	assert.Contains(t, output.String(), "make judge-two-phase-commit")
}

func TestNobodyElseHasToCompileTheWebAssemblyRuntime(t *testing.T) {
	list := exec.Command("go", "list", "-deps", "./harness", "./harness/cli/cmd/zeyrho", "./harness/site/playground/...", "./steps/...", "./exercises")
	list.Dir = "../../../.."
	packages, err := list.Output()
	require.NoError(t, err)
	assert.NotContains(t, string(packages), "wazero")
}
