package main

import (
	"fmt"
	"strings"

	"zeyrho/harness/site/svg"
)

// What is lit also has a thick border and the word "new", and what comes later is dashed, so that no
// look depends on colour.
const storeStyle = `
svg { --panel: #f3f5f7; --glow: #d5f3f8; }
@media (prefers-color-scheme: dark) { svg { --panel: #292d37; --glow: #17414b; } }
text { fill: var(--ink); }
.head { font-weight: bold; }
.note { font-size: 12px; fill: var(--note); }
.code { font: 12px ui-monospace, SFMono-Regular, Menlo, Consolas, monospace; fill: var(--note); }
.box { fill: var(--ground); stroke: var(--note); stroke-width: 1.2; }
.node { fill: var(--panel); stroke: var(--note); stroke-width: 1.2; }
.frame { fill: none; stroke: var(--note); stroke-width: 1.2; }
.line { fill: none; stroke: var(--ink); stroke-width: 1.5; stroke-linecap: round; stroke-linejoin: round; }
.badge { fill: var(--note); rx: 8px; }
.number { font-size: 12px; font-weight: bold; fill: var(--ground); }
.lit .box, .lit .node { fill: var(--glow); }
.lit .box, .lit .node, .lit .frame { stroke: var(--one); stroke-width: 3; }
.lit .small { fill: var(--ground); stroke-width: 1.2; }
.lit .line { stroke: var(--one); stroke-width: 2.2; }
.lit .badge { fill: var(--one); }
.lit .code, .lit .note { fill: var(--ink); }
.later text, .later .line { opacity: 0.45; }
.later .box, .later .node, .later .frame { stroke-opacity: 0.5; stroke-dasharray: 3 3; fill: var(--panel); }
.later .node { fill: var(--ground); }
.later .frame { fill: none; }
.later .badge { fill: var(--panel); }
.later .number { fill: var(--note); opacity: 0.7; }`

// With nothing to single out, every part gets the colour.
const finishedStyle = `
.part { fill: var(--glow); stroke: var(--one); }
.badge { fill: var(--one); }`

// A canvas collects the picture of one page.
type canvas struct {
	body strings.Builder
	page string // the page that shows the picture
	from string // the page that builds what is being drawn
}

type box struct{ x, y, w, h float64 }

// has reports whether the reader, at the end of this page, has what the page from builds.
func (c *canvas) has(from string) bool { return lookOf(from, c.page) != later }

// builtIn draws what the page from builds.
func (c *canvas) builtIn(from string, draw func()) {
	c.from = from
	c.group(lookOf(from, c.page), draw)
}

func (c *canvas) group(l look, draw func()) {
	fmt.Fprintf(&c.body, "<g class=%q>\n", l)
	draw()
	c.body.WriteString("</g>\n")
}

func (c *canvas) rect(class string, b box) { svg.Rect(&c.body, class, b.x, b.y, b.w, b.h) }

func (c *canvas) text(class string, x, y float64, anchor, text string) {
	svg.Text(&c.body, class, x, y, anchor, text)
}

// code writes a name from the reader's program. The source is a file of c.from and a declaration
// in it, which a test in harness/site/cmd/listings looks up.
func (c *canvas) code(x, y float64, anchor, name, source string) {
	fmt.Fprintf(&c.body, `<g data-code="solutions/from-scratch/%s/%s">`, c.from, source)
	c.text("code", x, y, anchor, name)
	c.body.WriteString("</g>\n")
}

// part draws a box with its title, its file and its badge. The file must hold the declaration.
func (c *canvas) part(b box, title, file, declaration string) {
	c.rect("box part", b)
	c.text("head", b.x+8, b.y+18, "start", title)
	c.code(b.x+8, b.y+33, "start", file, file+" "+declaration)
	c.badge(b)
}

// badge marks the upper right corner of a box with the stage that builds it.
func (c *canvas) badge(b box) {
	label, width := c.from, 24.0
	switch {
	case c.from == c.page:
		label, width = "new", 36
	case !isStage(c.from):
		label = "+"
	}
	x := b.x + b.w - width + 3
	c.rect("badge", box{x, b.y - 8, width, 16})
	c.text("number", x+width/2, b.y+4, "middle", label)
}

// chip draws a small box with a word in it.
func (c *canvas) chip(b box, word string) {
	c.rect("box small", b)
	c.text("", b.x+b.w/2, b.y+b.h/2+4, "middle", word)
}

// arrow draws a horizontal or vertical arrow, with its tip at (toX, toY).
func (c *canvas) arrow(x, y, toX, toY float64) {
	svg.Stroke(&c.body, "line", "M%g %g L%g %g %s", x, y, toX, toY, tip(x, y, toX, toY))
}

// exchange draws an arrow with a tip at each end.
func (c *canvas) exchange(x, y, toX, toY float64) {
	svg.Stroke(&c.body, "line", "M%g %g L%g %g %s %s", x, y, toX, toY, tip(x, y, toX, toY), tip(toX, toY, x, y))
}

func tip(x, y, toX, toY float64) string {
	dx, dy := 4*max(-1, min(1, toX-x)), 4*max(-1, min(1, toY-y))
	return fmt.Sprintf("M%g %g L%g %g L%g %g", toX-dx-dy, toY-dy-dx, toX, toY, toX-dx+dy, toY-dy+dx)
}
