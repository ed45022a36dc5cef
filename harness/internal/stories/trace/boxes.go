package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/fatih/color"

	"zeyrho/harness/internal/stories/diagram"
	"zeyrho/harness/internal/stories/storyrun"
	"zeyrho/harness/internal/text/plain"
)

const (
	margin     = "    "
	boxesWidth = 52 // the columns that a log's boxes may fill; its name and its remarks take the rest
	maxContent = 10 // the characters that a log's box shows of its content
	legend     = "a box is [term content]; (round) until that node knows it is committed"
)

// termColours tell neighbouring terms apart.
var termColours = []color.Attribute{color.FgMagenta, color.FgCyan, color.FgYellow, color.FgBlue}

func picturesIn(events []storyrun.Event) (pictures []diagram.State) {
	for _, e := range storyrun.Only(events, storyrun.Picture) {
		pictures = append(pictures, *e.State)
	}
	return pictures
}

// showBoxes prints all logs if a move has changed one, and each lane that it has changed.
func showBoxes(out io.Writer, earlier, ofMove []diagram.State) {
	if len(ofMove) == 0 {
		return
	}
	now := ofMove[len(ofMove)-1]
	first, before := now, diagram.State{}
	hasLogs := func(s diagram.State) bool { return len(s.Logs) > 0 }
	if i := slices.IndexFunc(earlier, hasLogs); i >= 0 {
		first = earlier[i]
	}
	if len(earlier) > 0 {
		before = earlier[len(earlier)-1]
	}

	if !slices.EqualFunc(before.Logs, now.Logs, isSameLog) && hasLogs(now) {
		fmt.Fprint(out, drawLogs(now.Logs, lastIndex(first.Logs)))
		if !hasLogs(before) {
			color.New(color.Faint).Fprintln(out, margin+legend)
		}
	}
	for _, lane := range now.Lanes {
		if !slices.Equal(boxesIn(before, lane), lane.Boxes) {
			fmt.Fprint(out, drawLane(lane))
		}
	}
}

// boxesIn returns the boxes that a lane has in another picture.
func boxesIn(picture diagram.State, lane diagram.Lane) []diagram.Box {
	for _, other := range picture.Lanes {
		if other.Owner == lane.Owner && other.Name == lane.Name {
			return other.Boxes
		}
	}
	return nil
}

func isSameLog(a, b diagram.Log) bool {
	return slices.Equal(a.Entries, b.Entries) && a.Commit == b.Commit && a.Compacted == b.Compacted && a.Unsynced == b.Unsynced
}

func lastIndex(logs []diagram.Log) (last int) {
	for _, l := range logs {
		last = max(last, l.Last())
	}
	return last
}

// column is one index of all logs.
type column struct{ index, width int }

// drawLogs draws a row for each log, below their indexes. It leaves out the entries before from, which
// have set the cluster up, and any more that do not fit.
func drawLogs(logs []diagram.Log, from int) string {
	columns := columnsOf(logs, from)
	nameWidth := 0
	for _, l := range logs {
		nameWidth = max(nameWidth, len(l.Name))
	}

	head := padded("", nameWidth+2)
	for _, c := range columns {
		head += padded(fmt.Sprint(" ", c.index), c.width)
	}
	text := margin + color.New(color.Faint).Sprint(strings.TrimRight(head, " ")) + "\n"
	for _, l := range logs {
		row := padded(l.Name, nameWidth+1) + " "
		if columns[0].index > 1 && l.Last() > 0 {
			row = padded(l.Name, nameWidth+1) + "…"
		}
		for _, c := range columns {
			box, term := boxAt(l, c.index)
			if term > 0 {
				row += color.New(termColours[term%len(termColours)]).Sprint(padded(box, c.width))
			} else {
				row += padded(box, c.width)
			}
		}
		text += strings.TrimRight(margin+row+" "+remarksOn(l, columns[0].index), " ") + "\n"
	}
	return text
}

// columnsOf returns the last columns that fit, and at least one.
func columnsOf(logs []diagram.Log, from int) (columns []column) {
	leastCompacted := slices.MinFunc(logs, func(a, b diagram.Log) int { return a.Compacted - b.Compacted })
	from = max(from, leastCompacted.Compacted) // one column stands for all that only snapshots hold
	last, used := max(lastIndex(logs), 1), 0
	for index := last; index >= max(min(from, last), 1); index-- {
		width := len(fmt.Sprint(" ", index))
		for _, l := range logs {
			box, _ := boxAt(l, index)
			width = max(width, utf8.RuneCountInString(box))
		}
		if used += width + 1; used > boxesWidth {
			break
		}
		columns = slices.Insert(columns, 0, column{index, width + 1})
	}
	return columns
}

// boxAt returns what a log has at index, and the term of that entry.
func boxAt(l diagram.Log, index int) (box string, term int) {
	switch {
	case index > l.Last():
		return "", 0
	case index <= l.Compacted:
		return "[≡]", 0
	}

	e := l.Entries[index-l.Compacted-1]
	content := strings.Join(strings.Fields(plain.Printable(e.Content)), " ")
	if utf8.RuneCountInString(content) > maxContent {
		content = fmt.Sprintf("%.*s…", maxContent-1, content)
	}
	if e.Term > 0 {
		content = fmt.Sprint(e.Term, " ", content)
	}
	if index > l.Commit {
		return "(" + content + ")", e.Term
	}
	return "[" + content + "]", e.Term
}

// remarksOn says what the boxes of a log, which begin at index from, do not show.
func remarksOn(l diagram.Log, from int) string {
	var remarks []string
	note := func(applies bool, format string, args ...any) {
		if applies {
			remarks = append(remarks, fmt.Sprintf(format, args...))
		}
	}
	note(l.Role != "", "%s", l.Role)
	note(l.CutOff, "cut off")
	note(l.CutFrom != "", "cut from %s", l.CutFrom)
	note(l.Last() == 0, "empty")
	note(0 < l.Last() && l.Last() < from, "ends at %d", l.Last())
	note(l.Compacted > 0, "≡ snapshot to %d", l.Compacted)
	note(l.Unsynced > 0, "synced to %d", l.Last()-l.Unsynced)
	return strings.Join(remarks, ", ")
}

// drawLane draws a lane's boxes in a row.
func drawLane(lane diagram.Lane) string {
	row := strings.TrimSpace(lane.Owner+" "+lane.Name) + ":"
	for _, b := range lane.Boxes {
		text := b.Text
		if b.Note != "" {
			text += ", " + b.Note
		}
		switch b.Style {
		case diagram.Divider:
			row += " | " + text + " |"
		case diagram.Pending:
			row += " (" + text + ")"
		case diagram.Gone:
			row += " ✗[" + text + "]"
		default:
			row += " [" + text + "]"
		}
	}
	if len(lane.Boxes) == 0 {
		row += " empty"
	}
	return margin + plain.Printable(row) + "\n"
}

func padded(text string, width int) string { return fmt.Sprintf("%-*s", width, text) }
