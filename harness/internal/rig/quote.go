package rig

import (
	"fmt"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/describe"
)

// Quoted is like Word, but shortens a long word to its beginning.
func Quoted(word string) string {
	if len(word) > 200 {
		return Word(word[:40]+"…") + fmt.Sprintf(" (%d bytes)", len(word))
	}
	return Word(word)
}

// recordLifecycle records that a node of a reader's cluster starts or ends, so that its silence is understood.
func (s *Server) recordLifecycle(kind, text string) {
	if s.R.Cell.Column == YourNodes {
		s.R.Rec.Event(history.Event{Kind: kind, Node: s.Name, Text: text})
	}
}

// Word quotes word for a shell, if it needs quoting.
func Word(word string) string { return describe.Word(word) }
