package main

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"zeyrho/harness/lab/change"
	"zeyrho/harness/util/slicesx"
)

// A changeSet is the files that a contributor has changed, as paths from the root.
type changeSet []string

// findChange returns what the contributor has changed, or nil if git cannot tell, and says so.
func (c *checker) findChange(ctx context.Context) changeSet {
	baseline, files, err := change.Unpublished(ctx, c.root)
	if err != nil {
		fmt.Fprintf(c.out, "Running everything, because there is no telling what has changed: %v.\n", err)
		return nil
	}
	fmt.Fprintf(c.out, "Files that differ from %s: %d. Running the pages that name one; ALL=1 runs every page.\n", baseline.Name, len(files))
	return files
}

// concerns reports whether p has changed, or quotes, runs or links to a changed file. A link to another page does
// not count. It is a shortcut for make refresh. The tests take none, so they find whatever it misses.
func (ch changeSet) concerns(p *page) bool {
	text := strings.Join(p.lines, "\n")
	linked := slicesx.Map(p.links(), func(l link) string { return path.Join(path.Dir(p.path), l.target) })
	blocks := slices.Concat(p.blocks, p.drawings())

	return slices.ContainsFunc(ch, func(file string) bool {
		if path.Ext(file) == ".md" {
			return file == p.path
		}
		isMadeFromIt := func(b block) bool { return b.isMadeFrom(file) }
		return strings.Contains(text, file) || slices.Contains(linked, file) || slices.ContainsFunc(blocks, isMadeFromIt)
	})
}

// isMadeFrom reports whether file defines the play, puzzle or picture in b. Such a directive ends with a
// name that has no folder or extension, as carry does for 01-carry.yml.
func (b block) isMadeFrom(file string) bool {
	if !b.is("play") && !b.is("puzzle") && !b.is("drawn") {
		return false
	}
	name := b.directive.arg[strings.LastIndex(b.directive.arg, " ")+1:]
	return path.Ext(file) != ".go" && strings.Contains(path.Base(file), name+".")
}
