package strip

import (
	"slices"
	"strings"

	"zeyrho/harness/site/svg"
	"zeyrho/harness/util/slicesx"
)

// clientMiddle is the distance from the top of a client's row to the middle of its name.
const clientMiddle = 2 + tagHeight/2

func (c placedFrame) clients() []string {
	return slicesx.Map(c.Requests, func(r Request) string { return r.Client })
}

// drawRequest draws a client's row, with its request on the left and what it has heard on the right.
func (c placedFrame) drawRequest(b *strings.Builder, client string, y float64) float64 {
	i := slices.Index(c.clients(), client)
	if i < 0 {
		return y
	}
	r := c.Requests[i]
	kind, class, outcome := "plain", "note", "is waiting"
	isFirst := c.number == 0 && c.strip.Before == nil
	isNews := isFirst || !slices.Contains(c.previous().Requests, r)
	if isNews {
		class, outcome = "note news", "just asked"
	}
	switch {
	case r.Heard != "" && isNews:
		outcome = "hears " + r.Heard
	case r.Heard != "":
		outcome = "heard " + r.Heard
	}
	if r.IsWrong {
		kind, class, outcome = "bad", "note news bad", "✗ "+outcome
	}

	drawTag(b, kind, "", c.x+gutter, y+2, r.Client)
	left := c.x + gutter + boxWidth + 6
	room := c.x + c.width - left
	end := paragraph(b, "note", left, y-2, room, r.Text)
	const small, bold = 0.9, 1.03 // of the usual width
	if small*textWidth(r.Text)+bold*textWidth(outcome)+margin <= room {
		svg.Text(b, class, c.x+c.width, end, "end", outcome)
	} else {
		end += smallLine + 1
		svg.Text(b, class, left, end, "start", outcome)
	}
	return end + 7
}

// drawCalls leads an arrow through the gutter for each call. A row begins at tops[name].
func (c placedFrame) drawCalls(b *strings.Builder, tops map[string]float64) {
	const head = " m-6 -4 l6 4 l-6 4"
	tip := c.x + gutter - 2
	for _, call := range c.Calls {
		client, server := tops[call.Client]+boxHeight/2, tops[call.Server]+boxHeight/2+9 // below a message's arrow
		svg.Stroke(b, "call", "M%.0f %.0f H%.0f V%.0f H%.0f", tip, client, c.x-5, server, tip)
		if call.Asks {
			svg.Stroke(b, "call", "M%.0f %.0f"+head, tip, server)
		}
		if call.Hears {
			svg.Stroke(b, "call", "M%.0f %.0f"+head, tip, client)
		}
	}
}
