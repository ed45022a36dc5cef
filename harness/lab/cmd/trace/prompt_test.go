package main

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestLinesPastedFromAPageAreMovesAndAPipeGetsATranscript(t *testing.T) {
	out, status := build(t).play(t, "> put  k v", "", "# a comment", "undo", "help all", "quit", "kill")
	assert.Equal(t, []string{"> put k v", "> undo", "> help all"}, regexp.MustCompile(`(?m)^>.*`).FindAllString(out, -1))
	assert.Regexp(t, `(?s)Carol waits.*undone: Carol: put k v.*undo to take a move back`, out)
	assert.Zero(t, status)
}

func TestARefusedLineFailsAPipeButDoesNotEndIt(t *testing.T) {
	out, status := build(t).play(t, "fly", "undo 2", "make step-5", "Bob: get seat")
	assert.Contains(t, out, "Bob hears not found")
	assert.Equal(t, 3, strings.Count(out, "error: "), out)
	assert.Equal(t, 1, status)
}
