package pairwise

import (
	"fmt"
	"strings"

	"zeyrho/harness/rig/history"
)

// The codes of the events that Events returns. The value of each is the number of pairs that were missed.
const (
	Reached = "pairs-reached"
	TooFew  = "too-few-pairs" // the run has reached no more than half, so it cannot earn a ✓
)

// Events returns the results of Table.Count, for a history.
func Events(possible int, missed []string) []history.Event {
	const mostNamed = 10
	note := func(code, text string) history.Event {
		return history.Event{Kind: history.Note, Code: code, Text: text, Value: float64(len(missed))}
	}
	reached := possible - len(missed)
	text := fmt.Sprintf("%d of %d pairs of conditions covered", reached, possible)
	if len(missed) == 0 {
		return []history.Event{note(Reached, text)}
	}
	all := []history.Event{note(Reached, text+"; not covered, for example: "+strings.Join(missed[:min(len(missed), mostNamed)], "; "))}
	if reached <= len(missed) {
		all = append(all, note(TooFew, fmt.Sprintf("the judge covered only %d of %d pairs of conditions, and a ✓ needs more than half", reached, possible)))
	}
	return all
}
