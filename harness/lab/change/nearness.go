package change

import (
	"go/token"
	"path"
	"slices"
	"strings"

	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/slicesx"
	"zeyrho/harness/zoo"
)

// Nearness says how close a function is to a change. The greater, the closer.
type Nearness int

// The degrees of nearness.
const (
	Far          Nearness = iota
	SamePackage           // something else in its package has changed
	SameFile              // something else in its file has changed
	Caller                // it uses what has changed, or the changed lines use it
	SameFunction          // it has changed itself
)

// To returns how close a function is, which is named as in package zoo: raft.Raft.HandleRequestVote.
func (c Change) To(function string) Nearness {
	nearest := Far
	if slices.ContainsFunc(c.Packages(), func(dir string) bool { return nameIn(dir, function) != "" }) {
		nearest = SamePackage
	}
	for _, p := range c.parts {
		nearest = max(nearest, c.nearness(p, function))
	}
	return nearest
}

func (c Change) nearness(p part, function string) Nearness {
	name := nameIn(p.dir(), function)
	i := slices.IndexFunc(c.neighbours, func(d declaration) bool { return d.dir() == p.dir() && d.name == name })
	switch {
	case name == p.name:
		return SameFunction
	case i < 0:
		return Far
	case mentions(c.neighbours[i].lines, p.declaration), mentions(p.differing, c.neighbours[i]):
		return Caller
	case c.neighbours[i].file == p.file:
		return SameFile
	}
	return SamePackage
}

// nameIn returns a function's name without its package, or "" if that is not the package in dir.
func nameIn(dir, function string) string {
	parent, last := path.Split(function)
	pkg, name, _ := strings.Cut(last, ".")
	if !strings.HasSuffix("/"+dir, "/"+parent+pkg) {
		return ""
	}
	return name
}

// Shares counts the names that occur both in the changed lines and in those that a bug adds or removes.
// That tells two rules of one function apart.
func (c Change) Shares(bug zoo.Bug) int {
	var changed, edited []line
	for _, p := range c.parts {
		changed = append(changed, p.differing...)
	}
	for _, e := range bug.Edits {
		edited = append(edited, differing(linesOf(e.Old, 1), linesOf(e.New, 1))...)
	}
	ours := namesIn(edited)
	return slicesx.Count(namesIn(changed), func(name string) bool { return slices.Contains(ours, name) })
}

// namesIn returns each name in lines once, without the short ones that stand everywhere, such as receivers and err.
func namesIn(lines []line) (names []string) {
	for _, l := range lines {
		for _, t := range l.tokens {
			if len(t) > len("err") && token.IsIdentifier(t) && !slices.Contains(names, t) {
				names = append(names, t)
			}
		}
	}
	return names
}

// Disturbs reports whether the lines that a bug edits are no longer as we wrote them, or the bug's own
// lines stand among them. That needs no git.
func Disturbs(root string, bug zoo.Bug) bool {
	return slices.ContainsFunc(bug.Edits, func(e zoo.Edit) bool {
		f, err := zoo.Find(root, e.In)
		if err != nil || e.Old == "" { // the edit names no lines
			return false
		}
		body, old, fresh := plain.OneLine(f.Body), plain.OneLine(e.Old), plain.OneLine(e.New)
		return !strings.Contains(body, old) || strings.Contains(fresh, old) && strings.Contains(body, fresh)
	})
}
