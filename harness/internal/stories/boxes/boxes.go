// Package boxes draws the picture of a story in a terminal.
package boxes

import (
	"fmt"
	"io"
	"reflect"
	"regexp"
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
	boxesWidth = 48 // the columns that a log's boxes may fill; its name and its remarks take the rest
	laneWidth  = 28 // the columns that a lane takes at least, if another follows it
	maxContent = 10 // the characters that a log's box shows of its content
)

// Legend explains the boxes of a log.
const Legend = "[t1 Alice] is an entry of term 1, (round) until its node knows it is committed."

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
			color.New(color.Faint).Fprintln(out, Legend)
		}
	}
	for _, lane := range now.Lanes {
		if !slices.Equal(boxesIn(before, lane), lane.Boxes) {
			fmt.Fprintln(out, margin+strings.TrimSpace(lane.Owner+" "+drawLane(lane)))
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
	return drawLogs(pictures[len(pictures)-1].Logs, lastIndex(pictures[first].Logs), termNames(pictures))
}

// Lanes draws the lanes of each owner, the first two in one row.
func Lanes(picture diagram.State) (text string) {
	for i, lane := range picture.Lanes {
		isThird := i >= 2 && lane.Owner == picture.Lanes[i-2].Owner
		if i == 0 || lane.Owner != picture.Lanes[i-1].Owner || isThird {
			text += "\n" + margin + lane.Owner + "  "
		}
		text += padded(drawLane(lane)+"  ", laneWidth)
	}
	return strings.TrimPrefix(trailingSpaces.ReplaceAllString(text+"\n", "\n"), "\n")
}

var trailingSpaces = regexp.MustCompile(` +\n`)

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

// terms holds, for each number, the full names of the terms that nodes have entered so far.
type terms map[int][]string

func termNames(pictures []diagram.State) terms {
	names := terms{}
	for _, picture := range pictures {
		for _, l := range picture.Logs {
			names[l.Term] = slices.Compact(append(names[l.Term], l.TermName))
		}
	}
	return names
}

// of returns a term's number, or its full name if another term has that number too.
func (t terms) of(number int, name string) string {
	if len(t[number]) > 1 {
		return name
	}
	return fmt.Sprint(number)
}

// column is one index of all logs.
type column struct{ index, width int }

// drawLogs draws a row for each log, below their indexes. It leaves out the entries before from, which
// have set the cluster up, and any more that do not fit.
func drawLogs(logs []diagram.Log, from int, names terms) string {
	columns := columnsOf(logs, from, names)
	label := func(l diagram.Log) string { return l.Name + "  term " + names.of(l.Term, l.TermName) }
	nameWidth := 0
	for _, l := range logs {
		nameWidth = max(nameWidth, len(label(l)))
	}

	head := padded("", nameWidth+2)
	for _, c := range columns {
		head += padded(fmt.Sprint(" ", c.index), c.width)
	}
	text := margin + color.New(color.Faint).Sprint(strings.TrimRight(head, " ")) + "\n"
	for _, l := range logs {
		row := padded(label(l), nameWidth+1) + " "
		if columns[0].index > 1 && l.Last() > 0 {
			row = padded(label(l), nameWidth+1) + "…"
		}
		for _, c := range columns {
			box, term := boxAt(l, c.index, names)
			if term > 0 {
				row += color.New(termColours[term%len(termColours)]).Sprint(padded(box, c.width))
			} else {
				row += padded(box, c.width)
			}
		}
		text += strings.TrimRight(margin+row+" "+remarksOn(l, logs, columns[0].index), " ") + "\n"
	}
	return text
}

// columnsOf returns the last columns that fit, and at least one.
func columnsOf(logs []diagram.Log, from int, names terms) (columns []column) {
	leastCompacted := slices.MinFunc(logs, func(a, b diagram.Log) int { return a.Compacted - b.Compacted })
	from = max(from, leastCompacted.Compacted) // one column stands for all that only snapshots hold
	last, used := max(lastIndex(logs), 1), 0
	for index := last; index >= max(min(from, last), 1); index-- {
		width := len(fmt.Sprint(" ", index))
		for _, l := range logs {
			box, _ := boxAt(l, index, names)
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
func boxAt(l diagram.Log, index int, names terms) (box string, term int) {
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
		content = "t" + names.of(e.Term, e.TermName) + " " + content
	}
	if index > l.Commit {
		return "(" + content + ")", e.Term
	}
	return "[" + content + "]", e.Term
}

// remarksOn says what the boxes of a log, which begin at index from, do not show.
func remarksOn(l diagram.Log, logs []diagram.Log, from int) string {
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
	note(l.Role != "", "%s", strings.Replace(l.Role, "asks", "wants votes", 1))
	note(isCutOff(l), "cut off")
	note(!isCutOff(l) && unreached != nil, "cut from %s", strings.Join(unreached, " and "))
	note(l.Last() == 0, "empty")
	note(0 < l.Last() && l.Last() < from, "ends at %d", l.Last())
	note(l.Unsynced > 0, "synced to %d", l.Last()-l.Unsynced)
	return strings.Join(remarks, ", ")
}

// drawLane draws a lane's boxes in a row.
func drawLane(lane diagram.Lane) string {
	row := lane.Name + ":"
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
	return plain.Printable(row)
}

func padded(text string, width int) string { return fmt.Sprintf("%-*s", width, text) }
