package main

import (
	"fmt"
	"strings"
)

// The colours are those of the other pictures in docs/assets. What is lit also has a thick border
// and the word "new", and what comes later is dashed, so that no look depends on colour.
const style = `svg { --ground: #ffffff; --panel: #f3f5f7; --ink: #1f2328; --note: #57606a; --one: #0b7285; --glow: #d5f3f8; }
@media (prefers-color-scheme: dark) { svg { --ground: #1e2129; --panel: #292d37; --ink: #e6edf3; --note: #a5afba; --one: #3bc9db; --glow: #17414b; } }
svg { background: var(--ground); font: 13px system-ui, sans-serif; }
text { fill: var(--ink); }
.head { font-weight: bold; }
.note { font-size: 12px; fill: var(--note); }
.code { font: 12px ui-monospace, SFMono-Regular, Menlo, Consolas, monospace; fill: var(--note); }
.mid { text-anchor: middle; }
.end { text-anchor: end; }
.box { fill: var(--ground); stroke: var(--note); stroke-width: 1.2; }
.node { fill: var(--panel); stroke: var(--note); stroke-width: 1.2; }
.frame { fill: none; stroke: var(--note); stroke-width: 1.2; }
.line { fill: none; stroke: var(--ink); stroke-width: 1.5; stroke-linecap: round; stroke-linejoin: round; }
.badge { fill: var(--note); }
.number { font-size: 12px; font-weight: bold; fill: var(--ground); text-anchor: middle; }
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
const finishedStyle = `.part { fill: var(--glow); stroke: var(--one); }
.badge { fill: var(--one); }`

// A canvas collects the picture of one page.
type canvas struct {
	svg  strings.Builder
	page string // the page that shows the picture
	from string // the page that builds what is being drawn
}

type box struct{ x, y, w, h int }

func (c *canvas) printf(format string, args ...any) { fmt.Fprintf(&c.svg, format+"\n", args...) }

// has reports whether the reader, at the end of this page, has what the page from builds.
func (c *canvas) has(from string) bool { return lookOf(from, c.page) != later }

// builtIn draws what the page from builds.
func (c *canvas) builtIn(from string, draw func()) {
	c.from = from
	c.printf(`<g class="%s">`, lookOf(from, c.page))
	draw()
	c.printf(`</g>`)
}

func (c *canvas) rect(class string, b box) {
	c.printf(`<rect class="%s" x="%d" y="%d" width="%d" height="%d" rx="5"/>`, class, b.x, b.y, b.w, b.h)
}

func (c *canvas) text(class string, x, y int, text string) {
	c.printf(`<text class="%s" x="%d" y="%d">%s</text>`, class, x, y, text)
}

// code writes a name from the reader's program. The source is a file of c.from and a declaration
// in it, which a test in harness/site/cmd/listings looks up.
func (c *canvas) code(class string, x, y int, name, source string) {
	c.printf(`<text class="%s" x="%d" y="%d" data-code="solutions/from-scratch/%s/%s">%s</text>`, class, x, y, c.from, source, name)
}

// part draws a box with its title, its file and its badge. The file must hold the declaration.
func (c *canvas) part(b box, title, file, declaration string) {
	c.rect("box part", b)
	c.text("head", b.x+8, b.y+18, title)
	c.code("code", b.x+8, b.y+33, file, file+" "+declaration)
	c.badge(b)
}

// badge marks the upper right corner of a box with the stage that builds it.
func (c *canvas) badge(b box) {
	label, width := c.from, 24
	switch {
	case c.from == c.page:
		label, width = "new", 36
	case !isStage(c.from):
		label = "+"
	}
	x := b.x + b.w - width + 3
	c.printf(`<rect class="badge" x="%d" y="%d" width="%d" height="16" rx="8"/>`, x, b.y-8, width)
	c.text("number", x+width/2, b.y+4, label)
}

// chip draws a small box with a word in it.
func (c *canvas) chip(b box, word string) {
	c.rect("box small", b)
	c.text("mid", b.x+b.w/2, b.y+b.h/2+4, word)
}

// arrow draws a horizontal or vertical arrow, with its tip at (toX, toY).
func (c *canvas) arrow(x, y, toX, toY int) {
	c.printf(`<path class="line" d="M%d %d L%d %d %s"/>`, x, y, toX, toY, tip(x, y, toX, toY))
}

// exchange draws an arrow with a tip at each end.
func (c *canvas) exchange(x, y, toX, toY int) {
	c.printf(`<path class="line" d="M%d %d L%d %d %s %s"/>`, x, y, toX, toY, tip(x, y, toX, toY), tip(toX, toY, x, y))
}

func tip(x, y, toX, toY int) string {
	dx, dy := 4*max(-1, min(1, toX-x)), 4*max(-1, min(1, toY-y))
	return fmt.Sprintf("M%d %d L%d %d L%d %d", toX-dx-dy, toY-dy-dx, toX, toY, toX-dx+dy, toY-dy+dx)
}
