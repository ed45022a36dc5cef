package runpage

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/judge/raft/rafttrace"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// line is one line of the narrative.
type line struct {
	NS    int64  // when it happened, for the script
	At    string // the same, for people
	Until int64  // when it ended, if it lasted
	Look  string
	Mark  string // a symbol to go with the colour
	Who   string
	Text  string
	Op    int // the number of a blamed operation, from 1
}

// mostLines bounds the narrative.
const mostLines = 400

// narrative tells the run: phases, faults, changes of role, logs that were cut, and
// the operations that show what is wrong. It also returns how many lines it left out.
func (m *model) narrative() (lines []line, more int) {
	reigns := map[string]history.Event{}
	for i, e := range m.events {
		switch e.Kind {
		case history.Sample, history.Message, history.Print, history.Seen:
		case history.Position:
			if e.Role != history.Unseen {
				lines = joined(lines, m.changes(reigns[e.Node], e))
				reigns[e.Node] = e
			}
		case history.Start:
			delete(reigns, e.Node) // it starts afresh from its disk
			lines = append(lines, eventLine(e))
		case history.Fault:
			if l, ok := m.faultLine(i); ok {
				lines = append(lines, l)
			}
		default:
			lines = append(lines, eventLine(e))
		}
	}
	for i, op := range m.blamed {
		lines = append(lines, line{NS: told(op), Look: "blamed", Who: fmt.Sprintf("client %d", op.Client), Text: opInWords(op), Op: i + 1})
	}
	slices.SortStableFunc(lines, func(a, b line) int { return cmp.Compare(a.NS, b.NS) })
	for i, l := range lines {
		lines[i].At = clock(l.NS, m.places)
	}
	return shortened(lines)
}

// shortened keeps the most important lines when there are too many.
func shortened(lines []line) ([]line, int) {
	var kept []line
	for _, l := range lines {
		if l.Op > 0 || l.Look == "phase" || l.Look == "broken" || len(kept) < mostLines {
			kept = append(kept, l)
		}
	}
	return kept, len(lines) - len(kept)
}

func eventLine(e history.Event) line {
	l := line{NS: e.At, Look: e.Kind, Mark: "•", Who: heading(e.Node), Text: e.Text}
	switch e.Kind {
	case history.Phase:
		l.Mark, l.Who = "", ""
	case history.Start:
		l.Mark = "▶"
	case history.Exit:
		l.Mark = "■"
	case history.Broken, history.Crash, history.Overdue, history.Trouble:
		l.Look, l.Mark = "broken", "✗"
		if e.Kind == history.Broken && l.Who != "" {
			l.Who += ":"
		}
	}
	return l
}

// joined adds more to lines. The role that a node starts in goes on the line of its start.
func joined(lines, more []line) []line {
	for _, l := range more {
		if l.Look == "role" {
			same := func(s line) bool { return s.Look == "start" && s.Who == l.Who && s.NS == l.NS }
			if i := slices.IndexFunc(lines, same); i >= 0 {
				lines[i].Text += ": " + l.Text
				continue
			}
		}
		lines = append(lines, l)
	}
	return lines
}

// changes describes what is new about a node's role, epoch and log.
func (m *model) changes(before, e history.Event) (lines []line) {
	if e.Role != before.Role || e.Term != before.Term {
		text := e.Role
		if e.Term != "" {
			text = strings.TrimSpace(e.Role + " in term " + e.Term)
		}
		if text != "" {
			lines = append(lines, line{NS: e.At, Look: "role", Mark: "◆", Who: e.Node, Text: text})
		}
	}
	if before.Positions != nil && e.Positions.Written < before.Positions.Written {
		text := fmt.Sprintf("truncates its log from %d to %d", before.Positions.Written, e.Positions.Written)
		if m.sampled() {
			text = fmt.Sprintf("has truncated its log since it was last measured, from %d to %d", before.Positions.Written, e.Positions.Written)
		}
		lines = append(lines, line{NS: e.At, Look: "cutback", Mark: "✂", Who: e.Node, Text: text})
	}
	return lines
}

// faultLine describes the fault in event i. Links that are cut together share
// the first one's line; for the others it returns false.
func (m *model) faultLine(i int) (line, bool) {
	events, e := m.events, m.events[i]
	l := line{NS: e.At, Until: e.Until, Look: "fault", Mark: "⚡", Who: e.Node, Text: describe.Fault(e.Text)}
	if e.To != "" {
		together := func(o history.Event) bool {
			return o.Kind == history.Fault && o.To != "" && o.At == e.At && o.Until == e.Until && o.Text == e.Text
		}
		if slices.ContainsFunc(events[max(0, i-64):i], together) {
			return l, false
		}
		links := slicesx.Filter(events[i:min(len(events), i+64)], together)
		ways := slicesx.Map(links, func(o history.Event) [2]string { return [2]string{o.Node, o.To} })
		l.Who = rafttrace.FormatLinks(ways)
	}
	neverRepaired := m.yours() && e.Until == m.end
	if e.Until > e.At && !neverRepaired {
		l.Text += ", until " + clock(e.Until, placesFor([]int64{e.At, e.Until}, m.places, 9))
	}
	return l, true
}
