package house

import (
	"fmt"
	"slices"
	"strings"
)

// The wings of the harness. Each is a list of folders, and includes what lies below them.
var (
	judgeWing     = []string{"harness/judge", "harness/internal/judge", "harness/internal/mistakes"}
	simulatorWing = []string{"harness/simulate", "harness/internal/simulator"}
	matrixWing    = []string{"harness/internal/matrix", "harness/driver"}
	// bothWings holds the packages that may reach the judge and the matrix, and that neither may reach.
	bothWings = []string{"harness/scenario", "harness/report", "harness/internal/cli"}
)

// Wings is the rule that the judge and the matrix stay apart, even through other packages. The judge and the
// simulator reach neither the matrix nor a step after 04: a reader must not have to compile our Raft, and theirs
// is not judged by ours. The matrix reaches neither of them. The rig, and whatever else in harness/internal serves
// both sides, reaches neither side.
func Wings(t *Tree) []string {
	isShared := func(dir string) bool {
		return strings.HasPrefix(dir, "harness/internal/") && !within(dir, judgeWing, simulatorWing, matrixWing, bothWings)
	}
	return slices.Concat(
		forbidImports(t, "the judge", func(dir string) bool { return within(dir, judgeWing) }, isOurs),
		SimulatorImports(t),
		forbidImports(t, "the matrix", func(dir string) bool { return within(dir, matrixWing) }, func(dir string) bool {
			return within(dir, judgeWing, simulatorWing, bothWings)
		}),
		forbidImports(t, "a package that both sides use", isShared, func(dir string) bool {
			return within(dir, judgeWing, simulatorWing, matrixWing, bothWings)
		}),
	)
}

// SimulatorImports is the part of Wings that concerns the simulator.
func SimulatorImports(t *Tree) []string {
	return forbidImports(t, "the simulator", func(dir string) bool { return within(dir, simulatorWing) }, isOurs)
}

// isOurs reports whether dir holds a step after 04, or something that tests our steps.
func isOurs(dir string) bool { return within(dir, matrixWing, bothWings) || stepOf(dir) > "04" }

// within reports whether dir is one of the folders in wings, or lies below one.
func within(dir string, wings ...[]string) bool {
	return slices.ContainsFunc(slices.Concat(wings...), func(folder string) bool {
		return dir == folder || strings.HasPrefix(dir, folder+"/")
	})
}

// forbidImports follows every import of the packages that belong to subject, and reports those that are forbidden.
// It also checks the imports of their own tests, but does not follow those, since no reader compiles them. A test
// may import the packages that reach both sides.
func forbidImports(t *Tree, subject string, belongs, forbidden func(dir string) bool) []string {
	return importRule{consequence: subject + " depends on it", belongs: belongs, forbidden: forbidden}.check(t)
}

// importRule says which packages some others must not reach.
type importRule struct {
	consequence        string // what a forbidden import means, in words
	belongs, forbidden func(dir string) bool
	followTests        bool // whether to follow the imports of their tests further, too
}

func (r importRule) check(t *Tree) (found []string) {
	filesIn := map[string][]*File{}
	chains := map[string]string{} // the shortest chain of imports to each package
	var queue []string
	for _, f := range t.Go {
		dir := f.Dir()
		if !f.Test() || r.belongs(dir) {
			filesIn[dir] = append(filesIn[dir], f)
		}
		if r.belongs(dir) && chains[dir] == "" {
			chains[dir], queue = dir, append(queue, dir)
		}
	}

	for ; len(queue) > 0; queue = queue[1:] {
		for _, f := range filesIn[queue[0]] {
			for _, imp := range f.Imports() {
				dir, isOwn := strings.CutPrefix(imp, "zeyrho/")
				chain := chains[f.Dir()] + " → " + dir
				switch {
				case !isOwn || f.Test() && within(dir, bothWings):
				case r.forbidden(dir):
					found = append(found, fmt.Sprintf("%s: imports %s, so %s (%s); move the code that needs it out of that chain", f.Path, imp, r.consequence, chain))
				case (!f.Test() || r.followTests) && chains[dir] == "":
					chains[dir], queue = chain, append(queue, dir)
				}
			}
		}
	}
	return found
}
