// Package boxes draws the picture of a story in a terminal.
package boxes

import (
	"cmp"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/fatih/color"

	"zeyrho/harness/lab/story/diagram"
	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/lab/termname"
	"zeyrho/harness/util/plain"
)

const (
	margin     = "    "
	lineWidth  = 80
	minRoom    = 40 // the columns that a log's boxes may fill, however long its remarks are
	maxContent = 14 // the characters that a log's box shows of its content
	maxBox     = 60 // the same for a lane's box
)

// legend explains the boxes of a log.
const legend = "[t1 Alice] is an entry from term 1; (parentheses) mean not yet committed."

// SandboxLegend does the same for a sandbox, whose boxes have keys.
const SandboxLegend = `[t1 seat=Alice] is an entry from term 1; (parentheses) mean not yet committed.
seat≠Bob is a put whose condition failed.`

// termColours tell neighbouring terms apart.
var termColours = []color.Attribute{color.FgMagenta, color.FgCyan, color.FgYellow, color.FgBlue}

// PicturesIn returns the pictures among events.
func PicturesIn(events []storyrun.Event) (pictures []diagram.State) {
	for _, e := range storyrun.Only(events, storyrun.Picture) {
		pictures = append(pictures, *e.State)
	}
	return pictures
}

// ShowChanges prints all logs if a move has changed one, and each lane that it has changed.
func ShowChanges(out io.Writer, earlier, ofMove []diagram.State) {
	if len(ofMove) == 0 {
		return
	}
	now := ofMove[len(ofMove)-1]
	var before diagram.State
	if len(earlier) > 0 {
		before = earlier[len(earlier)-1]
	}

	if !reflect.DeepEqual(before.Logs, now.Logs) && hasLogs(now) {
		fmt.Fprint(out, Logs(slices.Concat(earlier, ofMove)))
		if !hasLogs(before) {
			color.New(color.Faint).Fprintln(out, legend)
		}
	}
	for _, lane := range now.Lanes {
		if !slices.Equal(boxesIn(before, lane), lane.Boxes) {
			fmt.Fprintln(out, margin+strings.TrimSpace(lane.Owner+" "+strings.Join(drawLane(lane), " ")))
		}
	}
}

func hasLogs(s diagram.State) bool { return len(s.Logs) > 0 }

// Logs draws the logs in the last of a story's pictures, or returns "" if it has none.
func Logs(pictures []diagram.State) string {
	first := slices.IndexFunc(pictures, hasLogs)
	if first < 0 {
		return ""
	}
	now := pictures[len(pictures)-1]
	return drawLogs(now.Logs, lastIndex(pictures[first].Logs), termname.Of(now.SharedTerms...))
}

// Lanes draws the lanes of each owner side by side. Those without an owner are the rows of a table.
func Lanes(picture diagram.State) string {
	widths := map[string]int{} // of the lanes, by name, so that the next ones line up
	for _, lane := range picture.Lanes {
		widths[lane.Name] = max(widths[lane.Name], utf8.RuneCountInString(strings.Join(drawLane(lane), " ")))
	}

	var text string
	var pieces []string
	for i, lane := range picture.Lanes {
		if lane.Owner == "" {
			text += flow(fmt.Sprintf("%-10s |", lane.Name), fmt.Sprintf("%10s |", ""), cellsOf(lane))
			continue
		}
		if drawn := drawLane(lane); widths[lane.Name] < maxBox {
			pieces = append(pieces, padded(strings.Join(drawn, " "), widths[lane.Name]+1))
		} else {
			pieces = append(pieces, drawn...)
		}
		if i == len(picture.Lanes)-1 || picture.Lanes[i+1].Owner != lane.Owner {
			text += flow(lane.Owner+" ", padded("", len(lane.Owner)+1), pieces)
			pieces = nil
		}
	}
	return text
}

// cellsOf returns the texts of a lane's boxes. One that is too long for a line breaks at its commas.
func cellsOf(lane diagram.Lane) (cells []string) {
	for _, b := range lane.Boxes {
		if utf8.RuneCountInString(b.Text) <= maxBox {
			cells = append(cells, oneLine(b.Text, maxBox))
			continue
		}
		for part := range strings.SplitAfterSeq(b.Text, ", ") {
			cells = append(cells, oneLine(strings.TrimSpace(part), maxBox))
		}
	}
	return cells
}

// flow writes pieces after head, and never breaks one. Further lines begin with indent.
func flow(head, indent string, pieces []string) (text string) {
	line := margin + head
	for i, piece := range pieces {
		if i > 0 && utf8.RuneCountInString(line+" "+strings.TrimRight(piece, " ")) > lineWidth {
			text, line = text+strings.TrimRight(line, " ")+"\n", margin+indent
		}
		line += " " + piece
	}
	return text + strings.TrimRight(line, " ") + "\n"
}

// oneLine returns text as a box shows it, in at most limit characters.
func oneLine(text string, limit int) string {
	text = strings.NewReplacer("\n", `\n`, "\t", `\t`).Replace(plain.Printable(text))
	if utf8.RuneCountInString(text) > limit {
		return fmt.Sprintf("%.*s…", limit-1, text)
	}
	return text
}

// Entries draws the first few entries of a log from an index on, as Logs does.
func Entries(l diagram.Log, from int, names termname.Set) string {
	const maxEntries = 2
	var row []string
	for index := from; index <= l.Last(); index++ {
		if len(row) == maxEntries {
			return fmt.Sprintf("%s and %d more", strings.Join(row, " "), l.Last()-index+1)
		}
		box, _ := boxAt(l, index, names)
		row = append(row, box)
	}
	return strings.Join(row, " ")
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

func lastIndex(logs []diagram.Log) (last int) {
	for _, l := range logs {
		last = max(last, l.Last())
	}
	return last
}

// nameOf returns a term as a picture shows it. A picture that is drawn by hand has only numbers.
func nameOf(number int, term string, names termname.Set) string {
	return cmp.Or(names.Name(term), fmt.Sprint(number))
}

// column is one index of all logs.
type column struct{ index, width int }

// drawLogs draws a row for each log, below their indexes. It leaves out the entries before from, which
// have set the cluster up, and any more that do not fit.
func drawLogs(logs []diagram.Log, from int, names termname.Set) string {
	label := func(l diagram.Log) string { return l.Name + "  term " + nameOf(l.Term, l.TermName, names) }
	nameWidth := 0
	for _, l := range logs {
		nameWidth = max(nameWidth, len(label(l)))
	}
	columns := columnsOf(logs, from, names, lineWidth)
	for range 2 { // fewer columns may need longer remarks
		remarksWidth := 0
		for _, l := range logs {
			remarksWidth = max(remarksWidth, len(remarksOn(l, logs, columns)))
		}
		columns = columnsOf(logs, from, names, max(minRoom, lineWidth-len(margin)-nameWidth-3-remarksWidth))
	}

	head := padded("", nameWidth+1)
	for _, c := range columns {
		head += padded(fmt.Sprint("  ", c.index), c.width)
	}
	text := margin + color.New(color.Faint).Sprint(strings.TrimRight(head, " ")) + "\n"
	for _, l := range logs {
		row := padded(label(l), nameWidth+1)
		previous := 0
		for _, c := range columns {
			box, term := boxAt(l, c.index, names)
			if skipsEntries := c.index > previous+1 && l.Last() > previous; skipsEntries {
				box = "…" + box
			} else {
				box = " " + box
			}
			if term > 0 {
				row += color.New(termColours[term%len(termColours)]).Sprint(padded(box, c.width))
			} else {
				row += padded(box, c.width)
			}
			previous = c.index
		}
		text += strings.TrimRight(margin+row+"  "+remarksOn(l, logs, columns), " ") + "\n"
	}
	return text
}

// columnsOf returns the columns that fit into room. Those that tell the logs apart come first: the latest leader's
// last entry, the first conflict, and the end of the longest log. The entries before that end take the rest.
func columnsOf(logs []diagram.Log, from int, names termname.Set, room int) (columns []column) {
	leastCompacted := slices.MinFunc(logs, func(a, b diagram.Log) int { return a.Compacted - b.Compacted })
	last := max(lastIndex(logs), 1)
	from = max(min(max(from, leastCompacted.Compacted), last), 1) // one column stands for all that only snapshots hold

	wanted := []int{leadersLast(logs), firstConflict(logs, from), last}
	telling := len(wanted)
	for index := last; index >= from; index-- {
		wanted = append(wanted, index)
	}

	used := 0
	for i, index := range wanted {
		if index < from || slices.ContainsFunc(columns, func(c column) bool { return c.index == index }) {
			continue
		}
		width := len(fmt.Sprint(" ", index))
		for _, l := range logs {
			box, _ := boxAt(l, index, names)
			width = max(width, utf8.RuneCountInString(box))
		}
		if used+width+1 <= room || columns == nil {
			used += width + 1
			columns = append(columns, column{index, width + 1})
		} else if i >= telling {
			break
		}
	}
	slices.SortFunc(columns, func(a, b column) int { return a.index - b.index })
	return columns
}

// leadersLast returns where the log of the latest leader ends, or 0.
func leadersLast(logs []diagram.Log) (last int) {
	term := -1
	for _, l := range logs {
		if l.Role == diagram.Leader && l.Term >= term {
			last, term = l.Last(), l.Term
		}
	}
	return last
}

// firstConflict returns the first index at which two logs have entries of different terms, or 0.
func firstConflict(logs []diagram.Log, from int) int {
	for index := from; index <= lastIndex(logs); index++ {
		seen := map[string]bool{}
		for _, l := range logs {
			if l.Compacted < index && index <= l.Last() {
				seen[l.Entries[index-l.Compacted-1].TermName] = true
			}
		}
		if len(seen) > 1 {
			return index
		}
	}
	return 0
}

// boxAt returns what a log has at index, and the term of that entry.
func boxAt(l diagram.Log, index int, names termname.Set) (box string, term int) {
	switch {
	case index > l.Last():
		return "", 0
	case index <= l.Compacted:
		return "[≡]", 0
	}

	e := l.Entries[index-l.Compacted-1]
	content := oneLine(e.Content, maxContent)
	if e.Term > 0 {
		content = "t" + nameOf(e.Term, e.TermName, names) + " " + content
	}
	if index > l.Commit {
		return "(" + content + ")", e.Term
	}
	return "[" + content + "]", e.Term
}

// remarksOn says what the boxes of a log do not show.
func remarksOn(l diagram.Log, logs []diagram.Log, columns []column) string {
	var remarks []string
	note := func(applies bool, format string, args ...any) {
		if applies {
			remarks = append(remarks, fmt.Sprintf(format, args...))
		}
	}
	isCutOff := func(l diagram.Log) bool { return len(l.Unreached) > 0 && len(l.Unreached) == len(logs)-1 }
	var unreached []string // those that are cut off say so themselves
	for _, other := range logs {
		if slices.Contains(l.Unreached, other.Name) && !isCutOff(other) {
			unreached = append(unreached, other.Name)
		}
	}
	note(l.Role != "", "%s", strings.Replace(l.Role, "asks", "asking for votes", 1))
	note(isCutOff(l), "cut off")
	note(!isCutOff(l) && unreached != nil, "cut from %s", strings.Join(unreached, " and "))
	note(l.Last() == 0, "empty")
	note(l.Last() > 0 && !slices.ContainsFunc(columns, func(c column) bool { return c.index == l.Last() }), "ends at %d", l.Last())
	note(l.Unsynced > 0, "synced to %d", l.Last()-l.Unsynced)
	return strings.Join(remarks, ", ")
}

// drawLane draws a lane's name, and each of its boxes.
func drawLane(lane diagram.Lane) []string {
	row := []string{lane.Name + ":"}
	for _, b := range lane.Boxes {
		text := oneLine(b.Text, maxBox)
		if b.Note != "" {
			text += ", " + plain.Printable(b.Note)
		}
		switch b.Style {
		case diagram.Divider:
			row = append(row, "| "+text+" |")
		case diagram.Pending:
			row = append(row, "("+text+")")
		case diagram.Gone:
			row = append(row, "✗["+text+"]")
		default:
			row = append(row, "["+text+"]")
		}
	}
	if len(lane.Boxes) == 0 {
		row = append(row, "empty")
	}
	return row
}

func padded(text string, width int) string { return fmt.Sprintf("%-*s", width, text) }
