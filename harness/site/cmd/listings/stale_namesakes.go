package main

import (
	"context"
	"fmt"

	"zeyrho/harness/lab/change"
)

// A renamed function may have a namesake elsewhere, so that its old name is still a word of our code.
// Only a person can tell which of the two a page means. Such a mention is listed, and fails nothing.

// noteNamesakes lists the mentions of functions that the contributor has removed from a step.
func (c *checker) noteNamesakes(ctx context.Context, mentions []mention) {
	baseline, files, err := change.Unpublished(ctx, c.root)
	if err != nil { // without git, no name is known to be old
		return
	}
	gone := map[string]string{} // the file that had each function
	for _, file := range files {
		for _, name := range baseline.GoneFunctions(file) {
			gone[name] = file
		}
	}
	for _, m := range mentions {
		if file, isGone := gone[m.name]; isGone {
			note := fmt.Sprintf("%s:%d: %s is gone from %s. Correct it, unless other code of that name is meant", m.file, m.line, m.name, file)
			c.namesakes = appendOnce(c.namesakes, note)
		}
	}
}
