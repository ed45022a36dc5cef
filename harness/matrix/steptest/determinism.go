package steptest

import (
	"fmt"
	"slices"

	"zeyrho/harness/matrix/determinism"
	"zeyrho/harness/matrix/guarantee"
	"zeyrho/harness/matrix/result"
)

// writeVarying warns of changed code that reads a clock or draws by chance. A scenario seldom shows that
// harm, because its replay comes so soon. It is no failure, because the value may only be printed.
func (t *tester) writeVarying() {
	isChanged := func(dir string) bool { return slices.Contains(t.change.WithCommits().Packages(), dir) }
	breaches, _ := determinism.Find(t.root, determinism.NodePackages, isChanged) // the compiler has explained any error
	breaches = where(breaches, determinism.Breach.Varies)
	if len(breaches) == 0 {
		return
	}

	fmt.Fprintln(t.out)
	t.marked(result.Inconclusive, "This code is not deterministic, and no test here may notice:")
	var lines []string
	for _, b := range breaches {
		lines = append(lines, b.Place+": "+b.What)
	}
	t.list(lines, 3)
	t.field("  ", "If a decision depends on it, a replay or another node decides differently, and acknowledged writes can be lost. "+
		"Put the time or the random number into the command, and sort a map's keys.", 4)
	t.verbatim("read", guarantee.OfReplay().Section("", t.step))
}
