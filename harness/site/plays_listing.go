package site

import (
	"fmt"
	"go/scanner"
	"go/token"
	"html"
	"strings"

	"zeyrho/harness/site/play"
)

// litListing is the listing of a play's frame.
type litListing []litLine

type litLine struct {
	text   string
	tag    string // del or ins if the removal of the rule has taken or added it, and otherwise span
	isLit  bool
	values string
}

// readListing reads a listing in its still form, with its fences.
func readListing(lines []string) (l litListing) {
	tags := map[string]string{"-": "del", "+": "ins", " ": "span"}
	for _, text := range lines[1 : len(lines)-1] {
		line := litLine{text: text, tag: "span"}
		if lines[0] == "```diff" && text != "" {
			line = litLine{text: text[1:], tag: tags[text[:1]]}
		}
		line.text, line.isLit = strings.CutSuffix(line.text, play.LitSuffix)
		values, marks := strings.CutPrefix(strings.TrimSpace(line.text), play.LitMark)
		if !marks || len(l) == 0 {
			l = append(l, line)
			continue
		}
		l[len(l)-1].isLit, l[len(l)-1].values = true, values
	}
	return l
}

// original returns the lines that stand in the function's file.
func (l litListing) original() (lines []string) {
	for _, line := range l {
		if line.tag != "ins" {
			lines = append(lines, line.text)
		}
	}
	return lines
}

// html gives each line an element of its own, so that it can be lit, and wraps below its own indentation.
// The newlines between them are for a browser's reader mode, which drops the styles.
func (l litListing) html() string {
	var b strings.Builder
	for _, line := range l {
		code := strings.TrimLeft(line.text, "\t")
		indent, text := len(line.text)-len(code), highlight(code)
		if line.values != "" {
			text += `<samp>` + html.EscapeString(line.values) + `</samp>`
		}
		if line.isLit {
			text = "<mark>" + text + "</mark>"
		}
		fmt.Fprintf(&b, `<%s style="--indent: %d">%s</%[1]s>`+"\n", line.tag, indent, text)
	}
	return `<pre class="highlight lit"><code>` + b.String() + "</code></pre>"
}

// highlight gives the tokens of a line of Go the classes that the theme colours.
func highlight(line string) string {
	var s scanner.Scanner
	file := token.NewFileSet().AddFile("", -1, len(line))
	s.Init(file, []byte(line), nil, scanner.ScanComments)

	var b strings.Builder
	done := 0
	for at, t, text := s.Scan(); t != token.EOF; at, t, text = s.Scan() {
		class := map[token.Token]string{token.COMMENT: "c1", token.STRING: "s", token.INT: "mi"}[t]
		if t.IsKeyword() {
			class = "k"
		}
		if class != "" {
			fmt.Fprintf(&b, `%s<span class="%s">%s</span>`, html.EscapeString(line[done:file.Offset(at)]), class, html.EscapeString(text))
			done = file.Offset(at) + len(text)
		}
	}
	return b.String() + html.EscapeString(line[done:])
}
