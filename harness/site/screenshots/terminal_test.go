package screenshots

import (
	"fmt"
	"html"
	"strings"
	"unicode/utf8"

	"zeyrho/harness/util/plain"
)

// The terminal is as narrow as a phone. Sizes are in pixels, and times in seconds.
const (
	screenWidth = 360
	columns     = 46
	margin      = 12
	lineHeight  = 16
	cellWidth   = 7.3 // no common monospaced font is wider at 12px

	loop    = 15.0
	opening = 1.5 // a loop begins with the full screen, for viewers that show only the first frame
	perKey  = 0.035
)

// terminalStyle shows everything. Only the animation hides lines, so the still picture is complete.
const terminalStyle = `svg { --ground: #161b22; }
@media (prefers-color-scheme: dark) { svg { --ground: #0a0d12; } }
svg { background: var(--ground); font: 12px ui-monospace, Menlo, Consolas, "DejaVu Sans Mono", monospace; }
text { fill: #e6edf3; white-space: pre; }
.typed { font-weight: 700; } .faint { fill: #a5afba; } .bad { fill: #ff8b83; } .good { fill: #56d364; } .added { fill: #f2cc60; }
.cover { opacity: 0; fill: var(--ground); } .caret { fill: #e6edf3; } .editor { fill: #262c36; }
@media (prefers-reduced-motion: reduce) { * { animation: none !important; } }
`

// terminal draws a session as an SVG that plays without a script. Nothing scrolls: lines appear from
// the top down.
type terminal struct {
	y           int     // the baseline of the last line
	now         float64 // when the next line appears
	style, body strings.Builder
}

func newTerminal() *terminal { return &terminal{y: margin - 4, now: opening + 0.1} }

func percent(seconds float64) string { return fmt.Sprintf("%.2f%%", 100*seconds/loop) }

func (t *terminal) wait(seconds float64) { t.now += seconds }

func (t *terminal) gap() { t.y += lineHeight / 2 }

// appear groups what draw adds, and hides it from the end of the opening until now.
func (t *terminal) appear(draw func()) {
	name := fmt.Sprint("show", t.y)
	fmt.Fprintf(&t.style, ".%s { animation: %[1]s %gs step-end infinite; } @keyframes %[1]s { %[3]s { opacity: 0; } %s { opacity: 1; } }\n",
		name, loop, percent(opening), percent(t.now))
	fmt.Fprintf(&t.body, "<g class=%q>\n", name)
	draw()
	t.body.WriteString("</g>\n")
}

func (t *terminal) line(class string, indent int, text string) {
	t.y += lineHeight
	fmt.Fprintf(&t.body, "<text class=%q x=\"%.1f\" y=\"%d\">%s</text>\n", class, margin+cellWidth*float64(indent), t.y, html.EscapeString(text))
}

// print shows a paragraph, wrapped. All lines but its first are indented by two columns.
func (t *terminal) print(class string, indent int, paragraph string) {
	t.appear(func() {
		for _, text := range plain.Wrap(paragraph, columns-2) {
			t.line(class, indent, text)
			indent = 2
		}
	})
}

// typeIn shows a prompt, and then uncovers a text key by key.
func (t *terminal) typeIn(class, prompt, text string) {
	t.appear(func() {
		t.line(class, 0, prompt+text)
		t.wait(0.4)
		name, keys := fmt.Sprint("type", t.y), utf8.RuneCountInString(text)
		begin, end := t.now, t.now+perKey*float64(keys)
		t.now = end + 0.3
		fmt.Fprintf(&t.style, ".%s { animation: %[1]s %gs step-end infinite; } @keyframes %[1]s { %[3]s { opacity: 1; transform: none; } "+
			"%s { opacity: 1; transform: none; animation-timing-function: steps(%d); } %s { opacity: 1; transform: translateX(%.1fpx); } %s { opacity: 0; } }\n",
			name, loop, percent(opening), percent(begin), keys, percent(end), cellWidth*float64(keys), percent(t.now))
		x := margin + cellWidth*float64(len(prompt)) - 2
		fmt.Fprintf(&t.body, `<g class="cover %s"><rect x="%.1f" y="%d" width="%d" height="%d"/><rect class="caret" x="%.1[2]f" y="%[3]d" width="2" height="%[5]d"/></g>`+"\n",
			name, x, t.y-12, screenWidth, lineHeight)
	})
}

// open shows a file's name in a bar, as an editor does, and some of its lines.
func (t *terminal) open(name string, lines []string) {
	t.appear(func() {
		fmt.Fprintf(&t.body, `<rect class="editor" y="%d" width="%d" height="%d"/>`+"\n", t.y+4, screenWidth, lineHeight)
		t.line("faint", 0, name)
		t.y += 4
		for _, text := range lines {
			t.line("faint", 2, text)
		}
	})
}

// svg returns the picture, which is a quarter larger where there is room.
func (t *terminal) svg(title string) string {
	height := (t.y + margin + 3) / 4 * 4
	return fmt.Sprintf(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" width="%d" height="%d" role="img">
<title>%s</title>
<style>
%s%s</style>
%s</svg>
`, screenWidth, height, screenWidth*5/4, height*5/4, html.EscapeString(title), terminalStyle, t.style.String(), t.body.String())
}
