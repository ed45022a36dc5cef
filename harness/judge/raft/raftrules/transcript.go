package raftrules

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
)

// Transcript returns heading and the end of a conversation, a line for each event. It returns nil if nothing was said.
func Transcript(heading string, events []history.Event) []string {
	const most = 24
	var lines []string
	for _, e := range events {
		switch {
		case e.Kind == history.Message && e.Until == 0:
			lines = append(lines, fmt.Sprintf("  %s → %s  %s (the judge drops it)", e.Node, e.To, e.Text))
		case e.Kind == history.Message:
			lines = append(lines, fmt.Sprintf("  %s → %s  %s", e.Node, e.To, e.Text))
		case e.Kind == history.Note, e.Kind == history.Fault:
			lines = append(lines, fmt.Sprintf("  %s       %s", e.Node, e.Text))
		}
	}
	same := func(a, b string) bool { return a == b }
	lines = describe.FoldRepeats(lines, same, func(_, note string) string { return "           " + note })
	if len(lines) > most {
		lines = slices.Concat([]string{"  …"}, lines[len(lines)-most:])
	}
	return WithHeading(heading, lines)
}

// WithHeading returns lines about messages under a heading, which explains how they show an entry. It returns nil if
// there are none.
func WithHeading(heading string, lines []string) []string {
	if len(lines) == 0 {
		return nil
	}
	if strings.Contains(strings.Join(lines, ""), "@") {
		heading += " (5@2 is entry 5, of term 2)"
	}
	return append([]string{heading + ":"}, lines...)
}
