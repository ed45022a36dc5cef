package play

import (
	"go/format"
	"strings"

	"zeyrho/harness/lab/player/probe"
	"zeyrho/harness/lab/story/storyrun"
)

// Removal returns the edit that takes a story's rule away, as a diff for a reader to type. Each function
// has its first line, its changes, and their neighbours.
func Removal(root string, about storyrun.About) (diff []string, err error) {
	edits, err := removalOf(root, about)
	if err != nil {
		return nil, err
	}
	changed, err := probe.Edit(root, edits)
	if err != nil {
		return nil, err
	}
	for _, f := range changed {
		original := f.Source(f.Decl)
		edited, err := format.Source([]byte(strings.TrimSuffix(original, f.Source(f.Decl.Body)) + f.Body))
		if err != nil {
			return nil, err
		}
		l := listing{lines: compare(original, string(edited), 1)}
		l.keepOnly(l.isNearMark, nil)
		lines := l.markdown()
		diff = append(diff, lines[1:len(lines)-1]...)
	}
	return diff, nil
}
