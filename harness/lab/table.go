package lab

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/fatih/color"

	"zeyrho/harness/lab/termname"
	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/slicesx"
)

// The columns of "status" and of "status all", apart from the note, and those of the latter that remain on a terminal
// that is too narrow for them all.
var (
	shortColumns  = []string{"node", "role", "term", "last entry"}
	allColumns    = strings.Fields("node url role term last synced committed applied lag keys")
	narrowColumns = strings.Fields("node role term last committed applied lag keys")
)

// table is what "status" prints.
type table struct {
	nodes  []view
	terms  termname.Set
	isFull bool // whether it is for "status all"
	width  int  // the number of the terminal's columns; 0 means no limit
}

// String returns a row for each node, followed by any advice and alarms, as whole lines.
func (t table) String() string {
	columns := shortColumns
	if t.isFull {
		columns = allColumns
	}
	tooWide := func(line string) bool { return t.width > 0 && len(line) > t.width }
	notes := make([]string, len(t.nodes))
	for i := range t.nodes {
		notes[i] = t.cells(&t.nodes[i])["note"]
	}
	hasNotes := strings.Join(notes, "") != ""
	lines := t.rows(slices.Concat(columns, []string{"note"}))
	notesBelow := slices.ContainsFunc(lines, tooWide)
	if notesBelow || !hasNotes && !t.isFull {
		lines = t.rows(columns)
	}
	if t.isFull && slices.ContainsFunc(lines, tooWide) {
		lines = t.rows(narrowColumns)
	}
	for i := range t.nodes {
		v := &t.nodes[i]
		row, note := lines[i+1], notes[i]
		switch {
		case note == "":
		case notesBelow:
			lines = append(lines, color.YellowString("%s", wrap(cmp.Or(v.name, v.url)+": "+note, t.width)))
		default:
			row = strings.TrimSuffix(row, note) + color.YellowString("%s", note)
		}
		lines[i+1] = strings.Replace(row, "  leader  ", "  "+color.GreenString("leader")+"  ", 1)
	}
	return strings.Join(append(lines, t.remarks()...), "\n") + "\n"
}

// rows returns a heading and a row for each node, without colours.
func (t table) rows(columns []string) []string {
	rows := []string{strings.Join(columns, "\t")}
	for i := range t.nodes {
		cells := t.cells(&t.nodes[i])
		row := slicesx.Map(columns, func(column string) string { return cells[column] })
		rows = append(rows, strings.Join(row, "\t"))
	}
	return plain.Align(rows)
}

// cells returns what the table says about a node, by column.
func (t table) cells(v *view) map[string]string {
	leader := leaderOf(t.nodes)
	last, lag := v.Last, v.Lag // without a leader, use the lag that the node itself reports
	if leader != nil && leader.Last != "" && last != "" {
		lag = json.Number(fmt.Sprint(max(0, number(leader.Last)-number(last))))
	}
	if last != "" && v.LastTerm != "" { // the term, more than the index, says how up to date a log is
		last += json.Number("@" + t.terms.Name(v.LastTerm))
	}
	name, role, note := v.name, v.Role, t.terms.Shorten(plain.OneLine(v.note(leader)))
	if !t.isFull {
		name = cmp.Or(name, v.url)
		if state, _, _ := strings.Cut(v.trouble, ":"); state == "down" || state == "paused" {
			role, note = state, strings.TrimPrefix(note[len(state):], ": ")
		}
	}

	cells := map[string]string{"note": note}
	for column, value := range map[string]any{
		"node": name, "url": v.url, "role": role, "term": t.terms.Name(v.Term), "last": last, "last entry": t.lastEntry(v),
		"synced": v.Synced, "committed": v.Committed, "applied": v.Applied, "lag": lag, "keys": v.Keys,
	} {
		cells[column] = cmp.Or(fmt.Sprint(value), "-")
	}
	return cells
}

// lastEntry returns the index at which a node's log ends. It adds that entry's term if the logs end in different
// terms, because the longest log may then not be the most up to date.
func (t table) lastEntry(v *view) string {
	hasEntries := func(v view) bool { return number(v.Last) > 0 && v.LastTerm != "" }
	differs := func(other view) bool { return hasEntries(other) && other.LastTerm != v.LastTerm }
	if hasEntries(*v) && slices.ContainsFunc(t.nodes, differs) {
		return fmt.Sprintf("%s of term %s", v.Last, t.terms.Name(v.LastTerm))
	}
	return v.Last.String()
}

// note returns the table's remark about a node, or "" if all is well.
func (v *view) note(leader *view) string {
	switch {
	case strings.HasPrefix(v.trouble, "down:"):
		return fmt.Sprintf("%s (see \"log %s\")", v.trouble, v.name[1:])
	case v.trouble != "":
		return v.trouble
	case v.links != "":
		return strings.TrimPrefix(v.links, "is ")
	case v.Role == "leader" && v != leader:
		return "deposed, but does not know it yet"
	case v.Snapshot.Receiving != nil:
		return fmt.Sprintf("behind, receiving a snapshot: %.0f %%", 100*v.Snapshot.Receiving.Bytes/v.Snapshot.Receiving.Size)
	case v.LagSeconds >= 1:
		return fmt.Sprintf("no heartbeat from its leader for %.0f s", v.LagSeconds)
	case v.Prepared > 0:
		return fmt.Sprintf("prepared: %d", v.Prepared)
	case v.Torn && number(v.Last) > 0 && v.Role != "learner" && v.Alarm == "" && v.Note == "":
		return "its log is torn or on a new disk, and has not caught up yet"
	}
	return v.Note
}

// remarks returns what stands below the table: why a term shows its leader, when a write is acknowledged, and the alarms.
func (t table) remarks() (lines []string) {
	all, width, leader := t.nodes, t.width, leaderOf(t.nodes)
	for _, v := range all {
		if why := wrap(t.terms.Explain(v.Term), width); why != "" && !slices.Contains(lines, why) {
			lines = append(lines, why)
		}
	}
	switch lacks := lacking(all); {
	case lacks != "":
		lines = append(lines, color.YellowString("%s", wrap(lacks, width)))
	case leader.Acks == "1":
		lines = append(lines, "a write is acknowledged when the leader's disk has it")
	case leader.Acks != "":
		lines = append(lines, fmt.Sprintf("a write is acknowledged when %s disks have it", leader.Acks))
	}
	for _, v := range all {
		if v.Alarm != "" {
			text := wrap(fmt.Sprintf("alarm: %s: %s", v.name, t.terms.Shorten(plain.OneLine(v.Alarm))), width)
			lines = append(lines, strings.Replace(text, "alarm", color.RedString("alarm"), 1))
		}
	}
	return lines
}

// wrap breaks text at spaces, unless width is 0.
func wrap(text string, width int) string {
	if width == 0 {
		return text
	}
	return strings.Join(plain.Wrap(text, width), "\n")
}
