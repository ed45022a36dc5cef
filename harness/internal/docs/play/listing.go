package play

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/pmezard/go-difflib/difflib"

	"zeyrho/harness/internal/stories/diagram"
	"zeyrho/harness/internal/stories/probe"
	"zeyrho/harness/internal/text/plain"
)

// shortFunction is the number of lines up to which a function is never cut.
const shortFunction = 20

// listing is a function as a frame shows it.
type listing struct {
	file  string // absolute
	lines []codeLine
}

type codeLine struct {
	text   string
	change byte   // '-' or '+' if the removal of the rule has taken or added it, and otherwise 0
	number int    // in the file as it was built; 0 if it is not there
	note   string // the values that stand below the lit line, if it has any
	isLit  bool
}

// list returns a frame's listing, and the index of the event at which its line runs, or -1.
func (r *recording) list(f Frame, move span) (l *listing, event int, err error) {
	function := r.functions[f.Function]
	built, first := r.program.Source(function)
	l = &listing{function.File, compare(function.Source(function.Decl), built, first)}

	event = -1
	if f.Line != "" {
		i, err := l.find(f.Line, func(c codeLine) bool { return c.number > 0 })
		if err != nil {
			return nil, 0, err
		}
		if event, err = r.findLine(f, move, l.file, l.lines[i].number); err != nil {
			return nil, 0, err
		}
		l.lines[i].isLit = true
		if !f.NoValues {
			l.lines[i].note = noteOn(r.program.RunAt(r.Events[event:move.to]), f.Ask != "")
		}
	} else if !l.isChanged() {
		return nil, 0, fmt.Errorf("%s is listed, but no line of it is lit or struck out", f.Function)
	}
	if len(f.Keep) > 0 && len(l.lines) <= shortFunction {
		return nil, 0, fmt.Errorf("%s is short enough to be shown whole: leave out keep", f.Function)
	}
	return l, event, l.cut(f.Keep)
}

// noteOn returns the values of a run. A question leaves out what comes of them.
func noteOn(run probe.Run, asks bool) string {
	if asks {
		return diagram.Spell(run.Inputs())
	}
	return strings.TrimPrefix(diagram.Spell(run.String())+branchOf(run), ", so ")
}

// branchOf says where a condition has led, because a value under "if !ok" is easily read the wrong way round.
func branchOf(run probe.Run) string {
	switch isTaken, isKnown := run.Branch(); {
	case !isKnown:
		return ""
	case isTaken:
		return ", so the branch is taken"
	}
	return ", so the branch is skipped"
}

// compare merges a function with what an edit has made of it, whose first line has that number.
// Empty lines are the original's, since an edit leaves them by chance.
func compare(original, edited string, first int) (lines []codeLine) {
	var before, after []codeLine
	var a, b []string // what is compared: gofmt aligns comments and fields with their neighbours
	for text := range strings.SplitSeq(original, "\n") {
		before, a = append(before, codeLine{text: text}), append(a, plain.Indent(text)+oneLine(text))
	}
	for i, text := range strings.Split(edited, "\n") {
		if text != "" {
			after, b = append(after, codeLine{text: text, change: '+', number: first + i}), append(b, plain.Indent(text)+oneLine(text))
		}
	}

	for _, op := range difflib.NewMatcher(a, b).GetOpCodes() {
		for i, line := range before[op.I1:op.I2] {
			if op.Tag == 'e' {
				line.number = after[op.J1+i].number
			} else if line.text != "" {
				line.change = '-'
			}
			lines = append(lines, line)
		}
		if op.Tag != 'e' {
			lines = append(lines, after[op.J1:op.J2]...)
		}
	}
	return lines
}

func (l *listing) isChanged() bool {
	return slices.ContainsFunc(l.lines, func(c codeLine) bool { return c.change != 0 })
}

// find returns the index of the one eligible line that has a piece of text.
func (l *listing) find(piece string, isEligible func(codeLine) bool) (int, error) {
	var found []int
	for i, c := range l.lines {
		if isEligible(c) && strings.Contains(c.text, piece) {
			found = append(found, i)
		}
	}
	if len(found) != 1 {
		return 0, fmt.Errorf("%q must be in one line, and is in %d of these:\n%s", piece, len(found), strings.Join(l.markdown(), "\n"))
	}
	return found[0], nil
}

// cut replaces the lines of the body that are not in a part with a mark. Without parts, all stay.
func (l *listing) cut(parts []string) error {
	if len(parts) == 0 {
		return nil
	}
	isKept := map[int]bool{}
	for _, part := range parts {
		first, last, _ := strings.Cut(part, " .. ")
		i, err := l.find(first, func(c codeLine) bool { return c.change != '+' })
		if err != nil {
			return err
		}
		n := slices.IndexFunc(l.lines[i:], func(c codeLine) bool { return strings.Contains(c.text, last) })
		if n < 0 {
			return fmt.Errorf("no line after %q has %q", first, last)
		}
		for j := range n + 1 {
			isKept[i+j] = true
		}
	}

	l.keepOnly(func(i int) bool { return isKept[i] })
	return nil
}

// isPlain matches a line that a mark would not make any easier to read.
var isPlain = regexp.MustCompile(`^\s*((return|continue|defer|//).{0,32})?$`)

// keepOnly replaces each run of unwanted lines with a mark. A lit or changed line always stays, and so do
// the lines that open and close the blocks around those that stay.
func (l *listing) keepOnly(isWanted func(index int) bool) {
	stays := make([]bool, len(l.lines))
	stays[0], stays[len(stays)-1] = true, true
	for i, c := range l.lines {
		if isWanted(i) || c.isLit || c.change != 0 {
			stays[i] = true
			l.markBlocks(stays, i, -1)
			l.markBlocks(stays, i, +1)
		}
	}

	var kept []codeLine
	isCut := false // whether the last kept line is a mark
	for i, c := range l.lines {
		switch {
		case stays[i], stays[i-1] && stays[i+1] && isPlain.MatchString(c.text):
			kept, isCut = append(kept, c), false
		case !isCut && c.text != "":
			kept, isCut = append(kept, codeLine{text: plain.Indent(c.text) + "// …"}), true
		}
	}
	l.lines = kept
}

// markBlocks walks away from a line, and marks each that is indented less than all so far. If the line
// opens or closes a block, that includes the other end of this block.
func (l *listing) markBlocks(marked []bool, from, direction int) {
	text := l.lines[from].text
	depth := depthOf(text)
	if direction > 0 && strings.HasSuffix(text, "{") || direction < 0 && strings.TrimSpace(text) == "}" {
		depth++
	}
	for i := from + direction; 0 <= i && i < len(l.lines); i += direction {
		text := l.lines[i].text
		isLaterCase := direction > 0 && isCase.MatchString(text)
		if text != "" && depthOf(text) < depth && !isLaterCase {
			marked[i], depth = true, depthOf(text)
		}
	}
}

var isCase = regexp.MustCompile(`^\s*(case |default:)`)

// depthOf puts a case between its switch and its statements, although it is not indented.
func depthOf(line string) int {
	depth := 2 * len(plain.Indent(line))
	if isCase.MatchString(line) {
		depth++
	}
	return depth
}

// markdown returns the listing with its fences. It is a diff if the rule has been removed from it.
func (l *listing) markdown() []string {
	language, isDiff := "go", l.isChanged()
	if isDiff {
		language = "diff"
	}
	lines := []string{"```" + language}
	add := func(change byte, text string) {
		if isDiff && text != "" {
			text = string(cmp.Or(change, ' ')) + text
		}
		lines = append(lines, text)
	}
	for _, c := range l.lines {
		if c.isLit && c.note == "" {
			c.text += LitSuffix
		}
		add(c.change, c.text)
		if c.note != "" {
			add(0, plain.Indent(c.text)+LitMark+c.note)
		}
	}
	return append(lines, "```")
}
