package main

import (
	"context"
	"fmt"
	"path"
	"regexp"
	"strings"
)

// A renamed function may have a namesake elsewhere, so that its old name is still a word of our code.
// Only a person can tell which of the two a page means. Such a mention is listed, and fails nothing.

// noteNamesakes lists the mentions of functions that the contributor has removed from a step.
func (c *checker) noteNamesakes(ctx context.Context, mentions []mention) {
	ch, err := findChange(ctx, c.root)
	if err != nil { // without git, no name is known to be old
		return
	}
	gone := ch.goneFunctions()
	for _, m := range mentions {
		if file, isGone := gone[m.name]; isGone {
			note := fmt.Sprintf("%s:%d: %s is gone from %s. Correct it, unless other code of that name is meant", m.file, m.line, m.name, file)
			c.namesakes = appendOnce(c.namesakes, note)
		}
	}
}

// declaredFunction matches the start of a function or a method, and captures its name.
var declaredFunction = regexp.MustCompile(`(?m)^func (?:\([^)]*\) )?(\w+)[(\[]`)

// goneFunctions maps each function that a changed file of a step no longer declares to that file.
func (ch *changeSet) goneFunctions() map[string]string {
	gone := map[string]string{}
	for _, file := range ch.files {
		if !strings.HasPrefix(file, "steps/") || path.Ext(file) != ".go" {
			continue
		}
		now := strings.Join(linesOf(ch.root, file), "\n")
		for _, m := range declaredFunction.FindAllStringSubmatch(ch.git.TextAt(ch.commit, file), -1) {
			if !strings.Contains(now, m[0]) {
				gone[m[1]] = file
			}
		}
	}
	return gone
}
