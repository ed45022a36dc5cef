package pairwise

import (
	"fmt"
	"strings"

	"zeyrho/harness/history"
)

// Reached is the code of an event that says how many pairs a run has reached. Its value is the number missed.
const Reached = "pairs-reached"

// Event returns the results of Table.Count, for a history. It does not change the verdict.
func Event(possible int, missed []string) history.Event {
	const mostNamed = 10
	text := fmt.Sprintf("%d of %d pairs reached", possible-len(missed), possible)
	if len(missed) > 0 {
		text += "; among the others: " + strings.Join(missed[:min(len(missed), mostNamed)], "; ")
	}
	return history.Event{Kind: history.Note, Code: Reached, Text: text, Value: float64(len(missed))}
}
