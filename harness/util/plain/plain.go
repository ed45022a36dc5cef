// Package plain makes any text fit to print in a terminal.
//
// It imports no step, so the stories of every step may use it.
package plain

import (
	"strconv"
	"strings"
	"text/tabwriter"
	"unicode"
	"unicode/utf8"
)

// Printable returns text that a terminal shows and does not obey. Control characters other than
// newline and tab, and bytes that are not UTF-8, are written as in a Go string: \x1b.
func Printable(text string) string {
	var b strings.Builder
	for len(text) > 0 {
		r, size := utf8.DecodeRuneInString(text)
		char := text[:size]
		text = text[size:]
		invalid := r == utf8.RuneError && size == 1
		if invalid || r != '\n' && r != '\t' && !unicode.IsGraphic(r) {
			char = strings.Trim(strconv.Quote(char), `"`)
		}
		b.WriteString(char)
	}
	return b.String()
}

// Indent returns the tabs at the start of line.
func Indent(line string) string { return line[:len(line)-len(strings.TrimLeft(line, "\t"))] }

// OneLine returns the words of text with one space between them.
func OneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// List joins one or more things as in "a, b and c".
func List(things []string) string {
	last := len(things) - 1
	if last == 0 {
		return things[0]
	}
	return strings.Join(things[:last], ", ") + " and " + things[last]
}

// Align lines up the cells of rows, which are separated by tabs. No line ends in a space.
func Align(rows []string) (lines []string) {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	w.Write([]byte(strings.Join(rows, "\n") + "\n")) // a Builder never fails
	w.Flush()
	for line := range strings.Lines(text.String()) {
		lines = append(lines, strings.TrimRight(line, " \n"))
	}
	return lines
}

// Wrap breaks text at spaces into lines of at most width characters. The rows of a table stay as
// they are. The text may quote a store, so control characters are made visible.
func Wrap(text string, width int) (lines []string) {
	for prose := range strings.SplitSeq(Printable(text), "\n") {
		if strings.Contains(prose, " |") || strings.Contains(prose, "-+-") {
			lines = append(lines, prose)
			continue
		}
		lines = append(lines, wrapLine(prose, width)...)
	}
	return lines
}

func wrapLine(text string, width int) (lines []string) {
	var line string
	for _, word := range strings.Fields(text) {
		if line != "" && utf8.RuneCountInString(line)+1+utf8.RuneCountInString(word) > width {
			lines, line = append(lines, line), ""
		}
		line = strings.TrimPrefix(line+" "+word, " ")
	}
	if line != "" {
		lines = append(lines, line)
	}
	return lines
}
