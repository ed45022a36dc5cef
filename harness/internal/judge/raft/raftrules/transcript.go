package raftrules

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/history"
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
	lines = foldRepetitions(lines)
	if len(lines) > most {
		lines = slices.Concat([]string{"  …"}, lines[len(lines)-most:])
	}
	if len(lines) == 0 {
		return nil
	}
	if strings.Contains(strings.Join(lines, ""), "@") {
		heading += " (5@2 is entry 5, of term 2)"
	}
	return append([]string{heading + ":"}, lines...)
}

// foldRepetitions replaces a run of lines that only repeat recent ones, as heartbeats and retries do.
// A short run stays, because the same test may get another answer.
func foldRepetitions(lines []string) (folded []string) {
	const recent, short = 8, 3
	for len(lines) > 0 {
		before := folded[max(0, len(folded)-recent):]
		run := slices.IndexFunc(lines, func(line string) bool { return !slices.Contains(before, line) })
		if run < 0 {
			run = len(lines)
		}
		if run > short {
			folded = append(folded, fmt.Sprintf("           … %d more like these", run))
		} else {
			run = max(run, 1)
			folded = append(folded, lines[:run]...)
		}
		lines = lines[run:]
	}
	return folded
}
