package layout

import (
	"fmt"
	"slices"
	"strings"
)

// mayImport lists the wings of the harness, and the other wings that each may import.
var mayImport = map[string][]string{
	"selftest": {"cli", "site", "matrix", "bench", "judge", "lab", "zoo", "rig", "util"},
	"cli":      {"site", "matrix", "bench", "judge", "lab", "zoo", "rig", "util"},
	"site":     {"matrix", "bench", "judge", "lab", "zoo", "rig", "util"},
	"matrix":   {"lab", "zoo", "rig", "util"},
	"bench":    {"lab", "rig", "util"},
	"judge":    {"rig", "util"},
	"lab":      {"zoo", "rig", "util"},
	"zoo":      {"util"},
	"rig":      {"util"},
	"util":     {},
}

// wingOf returns the folder below harness that dir lies in, or "".
func wingOf(dir string) string {
	rest, ok := strings.CutPrefix(dir, "harness/")
	if !ok {
		return ""
	}
	wing, _, _ := strings.Cut(rest, "/")
	return wing
}

// Wings is the rule that every package of the harness is in a wing, and that imports between wings only go down.
// Tests may import any wing. The judge reaches no step after 04, even in its tests or through other packages, so
// our Raft does not judge a reader's. The wing util imports no step at all.
func Wings(t *Tree) (found []string) {
	for _, f := range t.Go {
		wing := wingOf(f.Dir())
		_, isKnown := mayImport[wing]
		switch {
		case wing == "":
		case !isKnown:
			found = append(found, f.Path+": is in no wing; move it into one of the folders that harness/README.md lists")
		case !f.Test():
			found = append(found, upwardImports(f, wing)...)
		}
	}
	judge := importRule{
		consequence: "the judge needs a step after 04",
		belongs:     func(dir string) bool { return wingOf(dir) == "judge" },
		forbidden:   func(dir string) bool { return stepOf(dir) > "04" },
	}
	return append(found, judge.check(t)...)
}

// upwardImports reports the imports of f, a file of wing, that it may not have.
func upwardImports(f *File, wing string) (found []string) {
	for _, imp := range f.Imports() {
		dir := strings.TrimPrefix(imp, "zeyrho/")
		if wing == "util" && stepOf(dir) != "" {
			found = append(found, fmt.Sprintf("%s: imports %s, but util may import no step; move it into rig", f.Path, imp))
		}
		other := wingOf(dir)
		if other != "" && other != wing && !slices.Contains(mayImport[wing], other) {
			found = append(found, fmt.Sprintf("%s: imports %s, but the wing %s may import only %v; move what they share into a lower wing", f.Path, imp, wing, mayImport[wing]))
		}
	}
	return found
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
				case !isOwn:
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
