package main

import (
	"cmp"
	"fmt"
	"strings"
)

// slots is the length of the game's longest log.
const slots = 6

// The terms' colours are the playground's, and repeat after five as they do there.
const (
	style = `  svg { --ground: #ffffff; --ink: #1f2328; --note: #57606a; --t1: #2f6fd0; --t2: #8745c9; --t3: #1f8a5b; --t4: #b83f8f; --t5: #a8690f; }
  svg { background: var(--ground); color: var(--ink); font: 13px system-ui, sans-serif; }
  text { fill: currentColor; }
  rect, path { fill: none; stroke: currentColor; }
  .name, .leader { font-weight: bold; }
  .large { font-size: 44px; }
  .note { color: var(--note); font-size: 12px; }
  .index, .entry { text-anchor: middle; font-size: 12px; }
  .entry rect { fill: currentColor; fill-opacity: .18; stroke-width: 1.5; stroke-dasharray: 4 3; }
  .committed rect { stroke-dasharray: none; }
  .entry text { fill: var(--ink); }
`
	darkStyle = `  @media (prefers-color-scheme: dark) { svg { --ground: #1e2129; --ink: #e6edf3; --note: #a5afba; --t1: #6ea6f2; --t2: #bd96ee; --t3: #3fb27f; --t4: #e07cc0; --t5: #d9a441; } }
`
)

type picture struct{ strings.Builder }

func (p *picture) text(class string, x, y int, text any) {
	fmt.Fprintf(p, `<text class="%s" x="%d" y="%d">%v</text>`+"\n", class, x, y, text)
}

func (p *picture) box(x, y, width, height int) {
	fmt.Fprintf(p, `<rect x="%d" y="%d" width="%d" height="%d" rx="3"/>`+"\n", x, y, width, height)
}

// indexes numbers the slots of a log that begins at x.
func (p *picture) indexes(x, y, slotWidth int) {
	for i := range slots {
		p.text("note index", x+i*slotWidth+slotWidth/2, y, i+1)
	}
}

func (p *picture) log(g *game, c *card, x, y, slotWidth int) {
	for i, e := range c.log {
		class := "entry"
		if g.isCommitted(i, e) {
			class += " committed"
		}
		left := x + i*slotWidth
		fmt.Fprintf(p, `<g class="%s" style="color: var(--t%d)">`+"\n", class, 1+(e.term-1)%5)
		p.box(left+2, y, slotWidth-4, 34)
		p.text("command", left+slotWidth/2, y+14, e.command)
		p.text("term", left+slotWidth/2, y+29, fmt.Sprint("t", e.term))
		p.WriteString("</g>\n")
	}
}

func (p *picture) svg(title, css string, width, height int, scale float64) string {
	return fmt.Sprintf(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" width="%g" height="%g" role="img">
<title>%s</title>
<style>
%s</style>
%s</svg>
`, width, height, scale*float64(width), scale*float64(height), title, css, p.String())
}

// draw shows the cards on a screen, one row for each.
func draw(title string, g *game) string {
	const logX, slotWidth, rowHeight = 100, 43, 54
	var p picture
	p.text("name", 6, 18, title)
	p.indexes(logX, 40, slotWidth)
	y := 44
	for _, c := range g.cards {
		p.text("name", 6, y+12, c.name)
		p.text(string(c.role), 29, y+12, c.role)
		p.text("note", 6, y+27, fmt.Sprint("term ", c.term))
		p.text("note", 6, y+41, "vote: "+cmp.Or(c.vote, "nobody"))
		p.log(g, c, logX, y+4, slotWidth)
		y += rowHeight
		if c == g.chairsAfter {
			fmt.Fprintf(&p, `<path d="M6 %dh134m80 0h134" stroke-width="2"/>`+"\n", y)
			p.text("index", 180, y+4, "the chairs")
			y += 12
		}
	}
	p.text("note", 6, y+10, "t1: term 1. Solid: committed. Dashed: not yet.")
	return p.svg(title, style+darkStyle, 360, y+18, 1.25)
}

// drawForPrinting leaves room for a pencil after each value and below each entry.
func drawForPrinting(g *game) string {
	const logX, slotWidth, cardHeight = 100, 90, 180
	var p picture
	for i, c := range g.cards {
		y := 5 + i*cardHeight
		p.box(5, y, 650, cardHeight)
		p.text("name large", 20, y+52, c.name)
		p.text("label", 104, y+40, "my term")
		p.box(172, y+14, 164, 42)
		p.text("name", 180, y+40, c.term)
		p.text("label", 352, y+40, "voted for")
		p.box(424, y+14, 216, 42)
		p.text("name", 432, y+40, cmp.Or(c.vote, "nobody"))
		p.text("label", 20, y+78, "entry")
		p.text("label", 20, y+101, "command")
		p.text("label", 20, y+116, "term")
		p.indexes(logX, y+78, slotWidth)
		for slot := range slots {
			p.box(logX+slot*slotWidth, y+84, slotWidth, 86)
		}
		p.log(g, c, logX, y+87, slotWidth)
	}
	return p.svg("Five cards to print and cut out. Each has a node's term, its vote and its log", style, 660, 910, 1)
}
