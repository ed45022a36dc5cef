package tool

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// greeter stands in for the judge and the simulator. It prints the word of the desk's step.
const greeter = `package main

import (
	"fmt"

	"zeyrho/steps/01-a/greet"
)

func main() { fmt.Printf("word=%s\n", greet.Word()) }
`

// newJudgesDesk returns a desk with the real Makefile and scripts, and a store in the folder mine.
func newJudgesDesk(t *testing.T) desk {
	scripts, err := filepath.Abs(repository + "/harness/scripts")
	require.NoError(t, err)
	makefile := contents(t, repository+"/Makefile")

	d := newDesk(t)
	t.Setenv("MAKEFLAGS", "")
	t.Setenv("MINE", "mine")
	require.NoError(t, os.Remove(cloneScript)) // CopyFS replaces no file
	require.NoError(t, os.CopyFS("harness/scripts", os.DirFS(scripts)))
	d.write("Makefile", makefile)
	d.write("harness/judge/cmd/judge/main.go", greeter)
	d.write("harness/judge/cmd/wasmsim/main.go", greeter)
	d.write("mine/main.go", "package main\n\nfunc main() {}\n")
	d.run("git", "init", "-q", "-b", "trunk")
	d.commit()
	return d
}

// cannotBuild checks that a verb of make fails, and blames neither the store nor a run.
func (d desk) cannotBuild(verb, why string) {
	d.Helper()
	out, err := exec.Command("make", verb).CombinedOutput()
	require.Error(d, err)
	require.Contains(d, string(out), why)
	require.NotContains(d, string(out), "Page:")
}

func TestAnExerciseCannotBreakTheJudges(t *testing.T) {
	d := newJudgesDesk(t)
	d.do("1.1")
	require.Contains(t, d.run("make", "judge-1"), "word=hello\n", "the starter's word is empty")

	d.write(greet, "a slip of the pen")
	require.Contains(t, d.run("make", "sim-4"), "word=hello\n")
	require.Contains(t, d.run("make", "run-members"), "word=hello\n")
}

func TestAnExerciseFromBeforeTheWingsUsesItsOwnScripts(t *testing.T) {
	d := newJudgesDesk(t)
	const judge, sim = "harness/scripts/judge.sh", "harness/scripts/sim.sh"
	presentJudge, presentSim := contents(t, judge), contents(t, sim)
	require.NoError(t, os.RemoveAll("harness/judge/cmd"))
	d.write(judge, `echo "the old script judges $1"`)
	d.write(sim, `echo "the old script simulates $1"`)
	d.commit()
	d.do("1.1")

	d.write(judge, presentJudge) // the reader has merged a newer commit
	d.write(sim, presentSim)
	require.Contains(t, d.run("make", "judge-3"), "the old script judges 3")
	require.Contains(t, d.run("make", "sim-4"), "the old script simulates 4")
}

func TestJudgesThatCannotBeBuiltSaySo(t *testing.T) {
	d := newJudgesDesk(t)
	d.write("harness/judge/cmd/judge/main.go", "a slip of the pen")
	d.write("harness/judge/cmd/wasmsim/main.go", "a slip of the pen")
	d.cannotBuild("judge-1", "The judge cannot be built from this clone")
	d.cannotBuild("sim-4", "The simulator cannot be built from this clone")

	d.commit()
	base := d.run("git", "rev-parse", "HEAD")[:12]
	d.do("1.1")
	d.cannotBuild("judge-1", "The judge cannot be built from commit "+base)
}
