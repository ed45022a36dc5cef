package steptest

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"zeyrho/harness/matrix/result"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/util/plain"
)

const lineWidth = 80

// field prints text after a label, wrapped. If it takes more than maxLines, its middle is left out:
// a checker's conclusion comes last.
func (t *tester) field(label, text string, maxLines int) {
	width := lineWidth - utf8.RuneCountInString(label)
	lines := plain.Wrap(describe.Unpadded(text), width)
	if len(lines) > maxLines {
		lines = append(lines[:maxLines-2], "…", lines[len(lines)-1])
	}
	for _, line := range lines {
		fmt.Fprintln(t.out, label+clip(line, width))
		label = strings.Repeat(" ", lineWidth-width)
	}
}

// clip shortens a line to a width in characters.
func clip(line string, width int) string {
	if runes := []rune(line); len(runes) > width {
		return string(runes[:width-1]) + "…"
	}
	return line
}

// list prints up to maxLines lines, indented, of which the last may count those that are left out.
func (t *tester) list(lines []string, maxLines int) {
	if len(lines) > maxLines {
		lines = append(lines[:maxLines-1], fmt.Sprintf("and %d more", len(lines)-maxLines+1))
	}
	for _, line := range lines {
		fmt.Fprintln(t.out, clip("    "+line, lineWidth))
	}
}

// marked prints a line that begins with the sign of a look.
func (t *tester) marked(look result.Look, format string, args ...any) {
	sign, _, _ := strings.Cut(result.Looks[look].Mark, " ")
	fmt.Fprintln(t.out, result.Paint(look, sign), fmt.Sprintf(format, args...))
}
