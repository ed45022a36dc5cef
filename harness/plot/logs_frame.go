package main

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

// cell is a frame in its place in a strip. A method that draws below y returns where it has ended.
type cell struct {
	frame
	strip    strip
	number   int // from 0
	x, width float64
}

// Lengths in a frame.
const (
	gutter     = 17 // on the left, for arrows
	nodeRadius = 15
	logsLeft   = 92
	boxWidth   = 52
	boxHeight  = 30
	entryPitch = boxWidth + 5
	logPitch   = boxHeight + 6
	tagHeight  = 18
	tagPitch   = tagHeight + 4
)

// left returns where the boxes of an index begin.
func (c cell) left(index int) float64 {
	return c.x + float64(logsLeft+(index-c.strip.from)*entryPitch)
}

// longest returns the highest index that has a box, even an erased one.
func (c cell) longest() (index int) {
	for _, n := range slices.Concat(c.logs, c.previous().logs) {
		index = max(index, len(n.Entries))
	}
	return index
}

func (c cell) previous() frame { return c.strip.before(c.number) }

func (c cell) drawCaption(b *strings.Builder, y float64) float64 {
	caption := c.caption
	if len(c.strip.frames) > 1 {
		caption = fmt.Sprintf("%d. %s", c.number+1, caption)
	}
	return paragraph(b, "caption", c.x, y, c.width, caption)
}

func (c cell) drawIndexes(b *strings.Builder, y float64) float64 {
	y += captionLine + 2
	for index := c.strip.from; index <= c.longest(); index++ {
		text(b, "note", c.left(index)+boxWidth/2, y, "middle", fmt.Sprint(index))
	}
	return y + 5
}

// drawNode draws a node with its log, and below them what it has erased and what it says.
func (c cell) drawNode(b *strings.Builder, node int, y float64) float64 {
	n, was := c.logs[node], c.previous().logs[node]
	c.drawRole(b, n, was, y)
	c.drawLog(b, n, was, y)

	for _, e := range c.strip.erased(c.number, node) {
		kind := "plain"
		if !c.strip.before(c.number).committed(e) {
			kind += " uncommitted"
		}
		if c.lost(e.Content) {
			kind = "bad"
		}
		drawTag(b, kind, "struck", c.left(e.Index), y+boxHeight+2, e.Content)
	}
	y += c.logHeight(node)

	if n.Says != "" {
		words := fmt.Sprintf("%s to %s: “%s”", n.Name, n.To, n.Says)
		rect(b, "says", c.x+gutter, y-2, float64(utf8.RuneCountInString(words)*letterWidth), tagHeight)
		text(b, "says", c.x+gutter+5, y+11, "start", words)
		y += tagPitch + 2
	}
	if below := c.logs[node+1:]; len(below) > 0 && (n.CutOff || below[0].CutOff) {
		teeth := int(c.left(c.longest()+1)-c.x) / 10
		stroke(b, "cut zigzag", "M%.0f %.0f%s", c.x, y, strings.Repeat(" l5 4 l5 -4", teeth))
		y += 11
	}
	return y
}

// logHeight returns the height of a node's log, with the entries that it has erased.
func (c cell) logHeight(node int) float64 {
	if len(c.strip.erased(c.number, node)) > 0 {
		return logPitch + tagPitch
	}
	return logPitch
}

// drawRole writes a node's role and term, in bold if either has changed.
func (c cell) drawRole(b *strings.Builder, n, was nodeLog, y float64) {
	class := "note"
	if n.Role != was.Role || n.Term != was.Term {
		class += " news"
	}
	lines := strings.Fields(n.Role)
	if n.Term > 0 && n.Role != down {
		lines = append(lines, fmt.Sprintf("in t%d", n.Term))
	}
	y += 26 - 6.5*float64(len(lines))
	for i, line := range lines {
		text(b, class, c.x+gutter+2*nodeRadius+4, y+13*float64(i), "start", line)
	}
}

func (c cell) drawLog(b *strings.Builder, n, was nodeLog, y float64) {
	if n.Role == down {
		b.WriteString(`<g class="down">` + "\n")
		defer b.WriteString("</g>\n")
	}
	x, middle := c.x+gutter+nodeRadius, y+boxHeight/2
	hue := fmt.Sprintf("t%d", n.Term)
	circle(b, hue, x, middle, nodeRadius-3.5)
	if n.Role == leader {
		circle(b, hue+" ring", x, middle, nodeRadius)
	}
	text(b, "name", x, middle+4, "middle", n.Name)

	for _, e := range n.Entries {
		if e.Index < c.strip.from {
			continue
		}
		c.drawEntry(b, e, y)
		if !slices.Contains(was.Entries, e) {
			corner := c.left(e.Index) + boxWidth - 2
			circle(b, "badge new", corner, y+1, 6.5)
			text(b, "badge", corner, y+5, "middle", "+")
		}
	}
}

func (c cell) drawEntry(b *strings.Builder, e logEntry, y float64) {
	kind, content, below := "pending", "content", fmt.Sprintf("t%d", e.Term)
	switch {
	case c.strip.verdict == "":
		kind = "untold"
	case c.refused(e):
		kind, content, below = "committed refused", "note", "refused"
	case c.soldAgain(e.Content):
		kind = "committed again"
	case c.committed(e):
		kind = "committed"
	}
	x := c.left(e.Index)
	rect(b, fmt.Sprintf("entry t%d %s", e.Term, kind), x, y, boxWidth, boxHeight)

	if e.Term == 0 {
		text(b, content, x+boxWidth/2, y+19, "middle", e.Content)
		return
	}
	text(b, content, x+boxWidth/2, y+13, "middle", e.Content)
	text(b, "term", x+boxWidth/2, y+26, "middle", below)
}

// drawTag draws a word in a small box, whose kind is plain, good or bad. The word's style may be "struck".
func drawTag(b *strings.Builder, kind, style string, x, y float64, word string) {
	class := "content inverse "
	if strings.HasPrefix(kind, "plain") {
		class = "content "
	}
	if style == "struck" {
		word = "\u00a0" + word + "\u00a0" // or the line through a single letter would be too short to see
	}
	rect(b, kind, x, y, boxWidth, tagHeight)
	text(b, class+style, x+boxWidth/2, y+13, "middle", word)
}

// drawLinks draws the messages' arrows and the cut links in the gutter. Each node's row begins at tops[name].
func (c cell) drawLinks(b *strings.Builder, tops map[string]float64) {
	edge := c.x + gutter
	for node, n := range c.logs {
		if n.Says != "" {
			from := tops[n.Name] + c.logHeight(node) + tagHeight/2 - 2
			to := tops[n.To] + boxHeight/2
			lane := c.x + 6
			if to > from {
				lane = c.x + 1
			}
			stroke(b, "message", "M%.0f %.0f H%.0f V%.0f H%.0f m-5 -4 l5 4 l-5 4", edge, from, lane, to, edge-1)
		}
		if n.CutFrom != "" {
			from, to := tops[n.Name]+6, tops[n.CutFrom]+6
			stroke(b, "cut link", "M%.0f %.0f H%.0f V%.0f H%.0f", edge+2, from, c.x-1, to, edge+2)
			stroke(b, "cut", "M%.0f %.0f m-4 -4 l8 8 m0 -8 l-8 8", c.x-1, (from+to)/2)
		}
	}
}

func (c cell) drawAnswers(b *strings.Builder, y float64) float64 {
	for i, a := range c.answers {
		class, words := "note", fmt.Sprintf("heard “%s”", a.word)
		if c.number == 0 || i >= len(c.previous().answers) {
			class, words = "news", fmt.Sprintf("hears “%s”", a.word)
		}
		kind, style := "plain", ""
		switch {
		case c.lost(a.customer):
			kind, style, class = "bad", "struck", "news bad"
			words += ": lost"
		case c.soldAgain(a.customer):
			kind, class = "bad", "news bad"
			words += " too"
		case slices.Contains(c.buyers(), a.customer):
			kind = "good"
		}
		drawTag(b, kind, style, c.x, y+2, a.customer)
		text(b, class, c.x+boxWidth+6, y+15, "start", words)
		y += tagPitch
	}
	return y
}

func (c cell) drawVerdict(b *strings.Builder, y float64) float64 {
	if c.strip.verdict == "" || c.number < len(c.strip.frames)-1 {
		return y
	}
	class, sign := "verdict good", "✓"
	if c.strip.harmful() {
		class, sign = "verdict bad", "✗"
	}
	const indent, boldness = 22, 1.1
	y += 4
	text(b, class, c.x+6, y+captionLine, "start", sign)
	end := paragraph(b, "verdict", c.x+indent, y, (c.width-indent)/boldness, c.strip.verdict) + margin
	rect(b, class, c.x, y, c.width, end-y)
	return end
}
