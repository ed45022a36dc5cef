package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// slots is the length of the game's longest log.
const slots = 6

// Only terms 1, 2, 6 and 7 write entries. Each has one of the playground's colours.
const (
	style = `  svg { --ground: #ffffff; --ink: #1f2328; --note: #57606a; --t1: #2f6fd0; --t2: #8745c9; --t6: #1f8a5b; --t7: #a8690f; --wrong: #c01c28; --right: #1a7f37; }
  svg { background: var(--ground); color: var(--ink); font: 13px system-ui, sans-serif; }
  text { fill: currentColor; }
  rect, path, circle { fill: none; stroke: currentColor; }
  .name, .leader .role { font-weight: bold; }
  .large { font-size: 44px; }
  .note { color: var(--note); font-size: 12px; }
  .index, .entry { text-anchor: middle; font-size: 12px; }
  .entry rect { fill: currentColor; fill-opacity: .18; stroke-width: 1.5; stroke-dasharray: 4 3; }
  .committed rect { stroke-dasharray: none; }
  .new rect { stroke-width: 3; }
  .yes, .no { font-weight: bold; }
  .dead .name { text-decoration: line-through; }
  .yes { color: var(--right); }
  .no, .erased { color: var(--wrong); }
  .erased { text-decoration: line-through; }
  .entry text { fill: var(--ink); }
`
	darkStyle = `  @media (prefers-color-scheme: dark) { svg { --ground: #1e2129; --ink: #e6edf3; --note: #a5afba; --t1: #6ea6f2; --t2: #bd96ee; --t6: #3fb27f; --t7: #d9a441; --wrong: #ff7b72; --right: #3fb950; } }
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

// log draws the entries of c, and marks those that were not in its earlier log.
func (p *picture) log(g *game, c *card, earlier []entry, x, y, slotWidth int) {
	for i, e := range c.log {
		class := "entry"
		if g.isCommitted(i, e) {
			class += " committed"
		}
		if !slices.Contains(earlier, e) {
			class += " new"
		}
		left := x + i*slotWidth
		fmt.Fprintf(p, `<g class="%s" style="color: var(--t%d)">`+"\n", class, e.term)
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

// field writes a card's term or vote, in a frame if it has changed.
func (p *picture) field(x, y, width int, text string, changed bool) {
	class := "note index"
	if changed {
		class = "index"
		p.box(x, y-13, width, 17)
	}
	p.text(class, x+width/2, y, text)
}

// The logs on a screen begin at screenLogX.
const screenLogX, screenSlotWidth = 112, 41

// row draws a card, with the entries that it has lost struck out below its log.
func (p *picture) row(g *game, was, c *card, y int) {
	fmt.Fprintf(p, `<g class="%s">`+"\n", c.role)
	if c.role == leader {
		fmt.Fprintf(p, `<circle cx="16" cy="%d" r="12" stroke-width="2"/>`+"\n", y+8)
	}
	p.text("name index", 16, y+12, c.name)
	p.text("role", 33, y+12, c.role)
	p.field(3, y+35, 48, fmt.Sprint("term ", c.term), c.term != was.term)
	vote := "no vote"
	if c.vote != "" {
		vote = "vote " + c.vote
	}
	p.field(54, y+35, 54, vote, c.vote != was.vote)
	p.log(g, c, was.log, screenLogX, y, screenSlotWidth)
	for i, e := range was.log {
		if !slices.Contains(c.log, e) {
			p.text("erased index", screenLogX+i*screenSlotWidth+screenSlotWidth/2, y+46, e.command)
		}
	}
	p.WriteString("</g>\n")
}

// tally draws a candidacy on two lines: its outcome, and each node's answer.
func (p *picture) tally(g *game, t *tally, y int) {
	outcome := "not elected"
	if t.won() {
		outcome = "elected"
	}
	p.text("name", 6, y, fmt.Sprintf("%s in term %d: %d of 5 votes, %s", t.candidate, t.term, len(t.yes), outcome))
	for i, c := range g.cards {
		class, sign := "note", "–"
		switch {
		case slices.Contains(t.yes, c.name):
			class, sign = "yes", "✓"
		case slices.Contains(t.no, c.name):
			class, sign = "no", "✗"
		}
		p.text(class, 6+i*60, y+17, sign+" "+c.name)
	}
}

// draw shows the cards on a screen, one row for each, and what has happened since the picture before.
func draw(title string, before, g *game) string {
	const rowHeight, tallyHeight = 51, 40
	var p picture
	p.text("name", 6, 18, title)
	p.indexes(screenLogX, 36, screenSlotWidth)
	y := 42
	for i, c := range g.cards {
		p.row(g, before.cards[i], c, y)
		y += rowHeight
		if c == g.chairsAfter {
			fmt.Fprintf(&p, `<path class="no" d="M6 %dh134m80 0h134" stroke-width="2"/>`+"\n", y)
			p.text("index", 180, y+4, "the chairs")
			y += 14
		}
	}
	for _, t := range g.tallies[len(before.tallies):] {
		p.tally(g, t, y+14)
		y += tallyHeight
	}
	p.text("note", 6, y+12, "t1: term 1. Solid: committed. Dashed: not yet.")
	p.text("note", 6, y+27, "Framed or thick: changed. Struck out: erased.")
	return p.svg(title, style+darkStyle, 360, y+35, 1.25)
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
		p.log(g, c, c.log, logX, y+87, slotWidth)
	}
	return p.svg("Five cards to print and cut out. Each has a node's term, its vote and its log", style, 660, 910, 1)
}
