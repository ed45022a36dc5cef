package layout

import (
	"fmt"
	"slices"
	"strings"
)

// Staircase is the rule that a step, including its tests, reaches no later step, even through other
// packages. It imports only steps and steps/support; its program (main.go and package command) and its tests may also use
// the lab. The part of the lab that starts nodes reaches nothing after step 05, the first step
// that uses it. Step 08's transactions do not reach shards or two-phase commit.
func Staircase(t *Tree) (found []string) {
	var steps []string
	for _, f := range t.Go {
		if step := stepOf(f.Path); step != "" {
			steps = append(steps, step)
		}
		if strings.HasPrefix(f.Path, "steps/") {
			found = append(found, foreignImports(f)...)
		}
	}
	slices.Sort(steps)

	for _, step := range slices.Compact(steps) {
		inStep := func(dir string) bool { return stepOf(dir) == step }
		found = append(found, laterSteps(t, "step "+step, inStep, step)...)
	}
	found = append(found, transactionsStandAlone(t)...)
	isLab := func(dir string) bool { return dir == "harness/lab" }
	return append(found, laterSteps(t, "the lab", isLab, "05")...)
}

// transactionsStandAlone reports the imports by which step 08's transactions reach the packages that wrap them.
func transactionsStandAlone(t *Tree) []string {
	in := func(folders ...string) func(dir string) bool {
		return func(dir string) bool {
			rest, inStep := strings.CutPrefix(dir, "steps/08-transactions/")
			folder, _, _ := strings.Cut(rest, "/")
			return inStep && slices.Contains(folders, folder)
		}
	}
	return importRule{
		consequence: "transactions need shards or two-phase commit",
		belongs:     in("mvcc", "store", "txn", "wire"),
		forbidden:   in("shards", "twophase"),
	}.check(t)
}

// laterSteps reports the imports by which subject reaches a step after last.
func laterSteps(t *Tree, subject string, belongs func(dir string) bool, last string) []string {
	return importRule{
		consequence: subject + " needs a later step",
		belongs:     belongs,
		forbidden:   func(dir string) bool { return stepOf(dir) > last },
		followTests: true,
	}.check(t)
}

// foreignImports reports the imports of a step's file that are not a step's packages.
func foreignImports(f *File) (found []string) {
	for _, imp := range f.Imports() {
		dir, isOwn := strings.CutPrefix(imp, "zeyrho/")
		switch {
		case !isOwn:
		case strings.HasPrefix(dir, "harness/lab") && (f.program() || f.Test()):
		case dir == "harness/util/slow" && f.Test():
		case f.Dir() == "steps/04-journal/models" && f.Test(): // they need the simulated disk and its audit
		case isCommand(dir) && !f.Main() && !f.Test():
			found = append(found, fmt.Sprintf("%s: imports %s, a program; only a main.go may", f.Path, imp))
		case !strings.HasPrefix(dir, "steps/"):
			found = append(found, fmt.Sprintf("%s: imports %s; a step imports steps only", f.Path, imp))
		}
	}
	return found
}
