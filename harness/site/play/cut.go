package play

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/slicesx"
	"zeyrho/harness/zoo"
)

// cutMark stands for lines that a listing leaves out.
const cutMark = "// …"

// Cut shortens the lines of a declaration to some parts, for a page or for a frame. A part names its lines
// by pieces of their text:
//
//	"a"         the only line that has a
//	"a .. b"    from that line to the next that has b
//	".. b"      from the beginning to the first line that has b
//	"a .."      from that line to the end
//	"// … why"  no lines, but the words for the next gap after the previous part
//
// The blocks around a part keep their first and last lines. Each gap becomes a line "// …".
func Cut(lines, parts []string) (kept []string, err error) {
	l := listingOf(lines)
	if err := l.cut(parts); err != nil {
		return nil, err
	}
	return slicesx.Map(l.lines, func(c codeLine) string { return c.text }), nil
}

// Excerpt returns the lines of one part, unindented and without the blocks around them.
func Excerpt(lines []string, part string) ([]string, error) {
	from, to, err := listingOf(lines).place(part)
	if err != nil {
		return nil, err
	}
	indent := plain.Indent(lines[from])
	return slicesx.Map(lines[from:to+1], func(text string) string { return strings.TrimPrefix(text, indent) }), nil
}

func listingOf(lines []string) *listing {
	return &listing{lines: slicesx.Map(lines, func(text string) codeLine { return codeLine{text: text} })}
}

// cut does the work of Cut. Without parts, all lines stay.
func (l *listing) cut(parts []string) error {
	if len(parts) == 0 {
		return nil
	}
	isKept, marks := map[int]bool{}, map[int]string{} // marks are by the line after which they are due
	previous := 0
	for _, part := range parts {
		if strings.HasPrefix(part, cutMark) {
			marks[previous] = part
			continue
		}
		from, to, err := l.place(part)
		if err != nil {
			return err
		}
		for i := from; i <= to; i++ {
			isKept[i] = true
		}
		previous = to
	}

	l.keepOnly(func(i int) bool { return isKept[i] }, marks)
	return nil
}

// place returns the indexes of the first and the last line of a part.
func (l *listing) place(part string) (from, to int, err error) {
	first, last, isRange := strings.Cut(" "+part+" ", " .. ")
	first, last = strings.TrimSpace(first), strings.TrimSpace(last)
	if first != "" {
		if from, err = l.find(first, func(c codeLine) bool { return c.change != '+' }); err != nil {
			return 0, 0, err
		}
	}
	if isRange && last == "" {
		return from, len(l.lines) - 1, nil
	}
	n := slices.IndexFunc(l.lines[from:], func(c codeLine) bool { return strings.Contains(c.text, last) })
	if n < 0 {
		return 0, 0, fmt.Errorf("the part %q has no end: no line from there on has %q", part, last)
	}
	return from, from + n, nil
}

// Lost is a piece of code that a play names, and that does not lead to one line.
type Lost struct {
	Piece string
	Err   error
}

// LostPieces checks the lines that p lights or keeps, without a run. It passes over a function that is gone.
func (p Play) LostPieces(root string) (lost []Lost) {
	for i, f := range p.allFrames() {
		function, err := zoo.Find(root, f.Function)
		if err != nil {
			continue
		}
		pieces := slices.Clone(f.Keep)
		isEdited := len(p.Frames) <= i && i < len(p.Frames)+len(p.Without) // its lit line may come from the edit
		if f.Line != "" && !isEdited {
			pieces = append(pieces, f.Line)
		}
		for _, piece := range pieces {
			if _, err := Cut(strings.Split(function.Source(function.Decl), "\n"), []string{piece}); err != nil {
				lost = append(lost, Lost{piece, fmt.Errorf("%s: %w", f.Function, err)})
			}
		}
	}
	return lost
}

// isPlain matches a line that a mark would not make any easier to read.
var isPlain = regexp.MustCompile(`^\s*((return|continue|defer|//).{0,32})?$`)

// keepOnly replaces each run of unwanted lines with a mark. A lit or changed line always stays, and so do
// the lines that open and close the blocks around those that stay. marks[i] is the text of the first mark after line i.
func (l *listing) keepOnly(isWanted func(index int) bool, marks map[int]string) {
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
	mark := cutMark
	for i, c := range l.lines {
		switch {
		case stays[i], stays[i-1] && stays[i+1] && isPlain.MatchString(c.text) && mark == cutMark:
			kept, isCut = append(kept, c), false
		case !isCut && c.text != "":
			kept, isCut = append(kept, codeLine{text: plain.Indent(c.text) + mark}), true
			mark = cutMark
		}
		mark = cmp.Or(marks[i], mark)
	}
	l.lines = kept
}

// keepAroundMark cuts l down to the lines near its mark. A closing brace does not count, since it would bring
// its block along.
func (l *listing) keepAroundMark() {
	l.keepOnly(func(i int) bool { return l.isNearMark(i) && strings.TrimSpace(l.lines[i].text) != "}" }, nil)
}

// isNearMark reports whether a line is lit or changed, or next to such a line.
func (l *listing) isNearMark(i int) bool {
	near := l.lines[max(i-1, 0):min(i+2, len(l.lines))]
	isMarked := func(c codeLine) bool { return c.isLit || c.change != 0 }
	return strings.TrimSpace(l.lines[i].text) != "" && slices.ContainsFunc(near, isMarked)
}

// markBlocks walks away from a line, and marks each that is indented less than all so far. If the line
// opens or closes a block, that includes the other end of this block.
func (l *listing) markBlocks(marked []bool, from, direction int) {
	text, _, _ := strings.Cut(l.lines[from].text, " // ")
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
