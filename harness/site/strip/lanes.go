package strip

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"zeyrho/harness/lab/story/diagram"
	"zeyrho/harness/site/svg"
	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/slicesx"
)

// Lengths in a lane.
const (
	gap       = 5
	smallLine = 13
)

func textWidth(s string) float64 { return float64(utf8.RuneCountInString(s) * svg.LetterWidth) }

// drawOwner draws the lanes and messages of an owner that has no log.
func (c placedFrame) drawOwner(b *strings.Builder, owner string, y float64) float64 {
	if slices.ContainsFunc(c.Lanes, func(l diagram.Lane) bool { return l.Owner == owner }) {
		y = c.drawPanel(b, owner, y)
	}
	return c.drawMessages(b, owner, y)
}

// ownersWithoutLog returns the owner of each lane and then the sender of each message, unless it has a log.
func (c placedFrame) ownersWithoutLog() []string {
	owners := slicesx.Map(c.Lanes, func(l diagram.Lane) string { return l.Owner })
	senders := slicesx.Map(c.Messages, func(m diagram.Message) string { return m.From })
	return slices.DeleteFunc(append(owners, senders...), func(owner string) bool {
		return slices.ContainsFunc(c.Logs, func(l diagram.Log) bool { return l.Name == owner })
	})
}

func (c placedFrame) drawPanel(b *strings.Builder, owner string, top float64) float64 {
	if owner == "" {
		return c.drawLanes(b, owner, top+gap)
	}
	left := c.x + gutter
	svg.Text(b, "name", left+gap, top+captionLine-2, "start", owner)
	end := c.drawLanes(b, owner, top+captionLine+gap)
	svg.Rect(b, "panel", left, top, c.x+c.width-left, end-top)
	return end + gap + 2
}

func (c placedFrame) drawLanes(b *strings.Builder, owner string, y float64) float64 {
	for _, l := range c.Lanes {
		if l.Owner == owner {
			y = c.drawLane(b, l, y)
		}
	}
	return y
}

// drawLane draws a lane's name, and its boxes in as many rows as they need.
func (c placedFrame) drawLane(b *strings.Builder, l diagram.Lane, top float64) float64 {
	const nameRoom = logsLeft - gutter - 2*gap
	names := plain.Wrap(l.Name, nameRoom/svg.LetterWidth)
	writeLines(b, "note", c.x+gutter+gap, top, "start", names)
	end := top + heightOf(len(names))
	if len(l.Boxes) == 0 {
		writeLines(b, "note", c.x+logsLeft, top, "start", []string{"–"})
	}

	left, right := c.x+logsLeft, c.x+c.width-gap
	x, y := left, top
	for _, box := range l.Boxes {
		s := shapeOf(box, right-left)
		if x+s.width > right && x > left {
			x, y = left, end+gap
		}
		s.draw(b, x, y)
		if c.isNew(l, box) {
			drawBadge(b, x+s.width, y)
		}
		x += s.width + gap + 2
		end = max(end, y+s.height())
	}
	return end + gap + 1
}

// isNew reports whether the lane had no box with that text in the previous frame.
func (c placedFrame) isNew(l diagram.Lane, box diagram.Box) bool {
	had := func(was diagram.Lane) bool {
		sameText := func(other diagram.Box) bool { return other.Text == box.Text }
		return was.Owner == l.Owner && was.Name == l.Name && slices.ContainsFunc(was.Boxes, sameText)
	}
	return !slices.ContainsFunc(c.previous().Lanes, had)
}

// shape is a box whose words are broken into lines.
type shape struct {
	diagram.Box
	text, note []string
	width      float64
}

func shapeOf(box diagram.Box, room float64) shape {
	const padding, boldness = 12, 1.08
	letters := int((room - padding) / boldness / svg.LetterWidth)
	s := shape{Box: box, text: plain.Wrap(box.Text, letters), note: plain.Wrap(box.Note, letters)}
	for _, line := range s.text {
		s.width = max(s.width, textWidth(line)*boldness+padding)
	}
	for _, line := range s.note {
		s.width = max(s.width, textWidth(line)+padding/2)
	}
	return s
}

func heightOf(lines int) float64 { return float64(max(lines, 1)*smallLine + 7) }

func (s shape) height() float64 { return heightOf(len(s.text) + len(s.note)) }

func (s shape) draw(b *strings.Builder, x, y float64) {
	style := "box-" + string(s.Style)
	svg.Rect(b, fmt.Sprintf("box t%d %s", s.Hue, style), x, y, s.width, s.height())
	writeLines(b, "content "+style, x+s.width/2, y, "middle", s.text)
	writeLines(b, "note", x+s.width/2, y+float64(len(s.text)*smallLine), "middle", s.note)
}

// writeLines writes small lines into a box that begins at top.
func writeLines(b *strings.Builder, class string, x, top float64, anchor string, lines []string) {
	for i, line := range lines {
		svg.Text(b, class, x, top+float64((i+1)*smallLine)+1, anchor, line)
	}
}
