package layout

import (
	"fmt"
	"path"
	"slices"
	"strings"
)

// A wing is the folders that serve one kind of user.
type wing int

const (
	nowhere wing = iota
	forSteps
	forReader
	forPages
	forAll
	frontEnds // may reach all of those, and none of those may reach them
	forRules  // its tests look at all the others
)

// folders lists each wing's folders below harness. What lies below one goes with it, unless it is listed itself.
var folders = map[wing]string{
	forSteps:  "matrix lab zoo bench",
	forReader: "judge",
	forPages:  "site/cmd/plot site/edit site/play site/playground site/puzzle site/strip site/svg site/wasm",
	forAll:    "rig util lab/labtest",
	frontEnds: "cli site lab/exercise",
	forRules:  "selftest",
}

// wingOf returns the wing of a folder, whose path begins at the root.
func wingOf(dir string) wing {
	for ; strings.HasPrefix(dir, "harness/"); dir = path.Dir(dir) {
		for w, list := range folders {
			if slices.Contains(strings.Fields(list), strings.TrimPrefix(dir, "harness/")) {
				return w
			}
		}
	}
	return nowhere
}

// Wings is the rule that a folder serves one kind of user, and imports no folder that serves another, even through
// other packages. So a reader whose store is judged compiles neither the matrix nor a step after 04, and our Raft
// does not judge theirs. What all of them use imports none of them. Only the pages may use our steps' tests, to
// show them.
func Wings(t *Tree) []string {
	return slices.Concat(
		unplaced(t),
		forbidImports(t, "the judge", in(forReader), isOurs),
		forbidImports(t, "a test of our steps", in(forSteps), in(forReader, forPages, frontEnds)),
		forbidImports(t, "a package for the pages", in(forPages), in(forReader, frontEnds)),
		forbidImports(t, "a package that all of them use", in(forAll), in(forSteps, forReader, forPages, frontEnds)),
	)
}

// unplaced reports the folders of the harness that are in no wing.
func unplaced(t *Tree) (found []string) {
	for _, f := range t.Go {
		if dir := f.Dir(); strings.HasPrefix(dir, "harness/") && wingOf(dir) == nowhere {
			found = append(found, dir+": whom does it serve? Move it into one of the folders that harness/README.md lists")
		}
	}
	return slices.Compact(found)
}

// isOurs reports whether dir holds a step after 04, or something that tests or shows our steps.
func isOurs(dir string) bool { return in(forSteps, forPages, frontEnds)(dir) || stepOf(dir) > "04" }

// in returns a function that reports whether a folder is in one of the wings.
func in(wings ...wing) func(dir string) bool {
	return func(dir string) bool { return slices.Contains(wings, wingOf(dir)) }
}

// forbidImports follows every import of the packages that belong to subject, and reports those that are forbidden.
// It also checks the imports of their own tests, but does not follow those, since no reader compiles them. A test
// may import the front ends.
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
				case !isOwn || f.Test() && wingOf(dir) == frontEnds:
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
