package lab

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/fatih/color"

	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/slicesx"
)

// The columns of the status table apart from the note, and those that remain on a terminal that is too narrow for them all.
var (
	allColumns    = strings.Fields("node url role term last synced committed applied lag keys")
	narrowColumns = strings.Fields("node role term last committed applied lag keys")
)

// render returns a table of all nodes, followed by any advice and alarms, as whole lines.
// width is the number of the terminal's columns; 0 means no limit.
func render(all []view, width int) string {
	leader := leaderOf(all)
	tooWide := func(line string) bool { return width > 0 && len(line) > width }
	lines := table(all, slices.Concat(allColumns, []string{"note"}))
	notesBelow := slices.ContainsFunc(lines, tooWide)
	if notesBelow {
		lines = table(all, allColumns)
	}
	if slices.ContainsFunc(lines, tooWide) {
		lines = table(all, narrowColumns)
	}
	for i := range all {
		v := &all[i]
		row, note := lines[i+1], plain.OneLine(v.note(leader))
		switch {
		case note == "":
		case notesBelow:
			lines = append(lines, color.YellowString("%s", wrap(cmp.Or(v.name, v.url)+": "+note, width)))
		default:
			row = strings.TrimSuffix(row, note) + color.YellowString("%s", note)
		}
		lines[i+1] = strings.Replace(row, "  leader  ", "  "+color.GreenString("leader")+"  ", 1)
	}
	return strings.Join(append(lines, remarks(all, width)...), "\n") + "\n"
}

// table returns a heading and a row for each node, without colours.
func table(all []view, columns []string) []string {
	rows := []string{strings.Join(columns, "\t")}
	leader := leaderOf(all)
	for i := range all {
		cells := all[i].cells(leader)
		row := slicesx.Map(columns, func(column string) string { return cells[column] })
		rows = append(rows, strings.Join(row, "\t"))
	}
	return plain.Align(rows)
}

// cells returns what the table says about a node, by column.
func (v *view) cells(leader *view) map[string]string {
	last, lag := v.Last, v.Lag // without a leader, use the lag that the node itself reports
	if leader != nil && leader.Last != "" && last != "" {
		lag = json.Number(fmt.Sprint(max(0, number(leader.Last)-number(last))))
	}
	if last != "" && v.LastTerm != "" { // the epoch, more than the index, says how up to date a log is
		last += json.Number("@" + v.LastTerm)
	}
	cells := map[string]string{"note": plain.OneLine(v.note(leader))}
	for column, value := range map[string]any{
		"node": v.name, "url": v.url, "role": v.Role, "term": v.Term, "last": last,
		"synced": v.Synced, "committed": v.Committed, "applied": v.Applied, "lag": lag, "keys": v.Keys,
	} {
		cells[column] = cmp.Or(fmt.Sprint(value), "-")
	}
	return cells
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
		return "has not heard that it was replaced"
	case v.Snapshot.Receiving != nil:
		return fmt.Sprintf("behind, receiving a snapshot: %.0f %%", 100*v.Snapshot.Receiving.Bytes/v.Snapshot.Receiving.Size)
	case v.LagSeconds >= 1:
		return fmt.Sprintf("has not heard from its leader for %.0f s", v.LagSeconds)
	case v.Prepared > 0:
		return fmt.Sprintf("prepared: %d", v.Prepared)
	}
	return v.Note
}

// remarks returns what stands below the table: when a write is acknowledged, and the alarms.
func remarks(all []view, width int) (lines []string) {
	leader := leaderOf(all)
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
			text := wrap(fmt.Sprintf("alarm: %s: %s", v.name, plain.OneLine(v.Alarm)), width)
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
