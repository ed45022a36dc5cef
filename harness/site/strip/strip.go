// Package strip draws a few moments of a run as one picture, in the playground's notation.
//
// Each node has a row of boxes under a row of indexes. A box holds an entry's content and its term, has
// the term's colour, and is dashed until the entry is committed. Other state is drawn as lanes of boxes.
// Every colour comes with a shape or a word.
package strip

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/lab/story/diagram"
	"zeyrho/harness/site/svg"
	"zeyrho/harness/util/plain"
)

// Strip is a picture of a store at a few moments.
//
// Each frame is a group of the class "frame". The address NAME.svg#frames-2 shows only the first two.
type Strip struct {
	Title  string
	From   int      // the first index that is drawn
	Labels []string // what stands above each index, from 1 on; nil means the index itself. See Condense
	Before *Frame   // what the first frame is compared with; if nil, nothing in it counts as new
	Frames []Frame

	Verdict    string // the reason for the ✓ or ✗ in the last frame; may be empty
	IsQuestion bool   // if set, the strip does not show what is committed
}

// Frame is one moment of a strip.
type Frame struct {
	diagram.State
	Caption  string
	Answers  []Answer  // everything that customers have heard about one seat so far
	Requests []Request // each client's latest, in a story that is about anything else
	Calls    []Call    // the requests and answers that have travelled since the previous frame
}

// Answer is what a customer heard about a booking. The booking's entry holds the customer's name.
type Answer struct{ Customer, Word string }

// Request is what a client has asked, and what it has heard.
type Request struct {
	Client, Text string
	Heard        string // "" while it waits
	IsWrong      bool
}

// Call is an arrow between a client and the node or panel that it has asked.
type Call struct {
	Client, Server string
	Asks, Hears    bool // whether the arrow points at the server, and at the client
}

// Arrived is the fate of a message that has just been handled. Like one that is under way, it has an arrow.
const Arrived = "arrived"

// Lengths in a strip.
const (
	tallWidth   = 360
	margin      = 8
	frameGap    = 16
	leastFrame  = 224 // the width that a caption or an answer needs
	captionLine = 17
)

// logStyle is the notation. Pictures of logs that are drawn by hand have a copy of it.
const logStyle = `
  svg { --hue: var(--note); --t1: #2f6fd0; --t2: #8745c9; --t3: #1f8a5b; --t4: #b83f8f; --t5: #a8690f; }
  @media (prefers-color-scheme: dark) { svg { --t1: #6ea6f2; --t2: #bd96ee; --t3: #3fb27f; --t4: #e07cc0; --t5: #d9a441; } }
  .t1 { --hue: var(--t1); } .t2 { --hue: var(--t2); } .t3 { --hue: var(--t3); } .t4 { --hue: var(--t4); } .t5 { --hue: var(--t5); }
  rect.entry { fill: var(--hue); fill-opacity: .18; stroke: var(--hue); stroke-width: 1.5; stroke-dasharray: 4 3; }
  rect.committed { stroke-dasharray: none; }
`

const stripStyle = logStyle + `  text { fill: var(--ink); }
  .name, .content, .news, .verdict, .badge { font-weight: bold; }
  .name, .content, .term, .note, .says, .badge { font-size: 12px; }
  .note { fill: var(--note); }
  .news { fill: var(--ink); }
  .down { opacity: .45; }
  circle { fill: var(--hue); fill-opacity: .18; stroke: var(--hue); }
  circle.ring { fill: none; stroke-width: 2.5; }
  .down circle { fill: none; stroke: var(--ink); stroke-dasharray: 2 3; }
  circle.badge { fill: var(--ink); fill-opacity: 1; stroke: var(--ground); }
  rect.unsynced { fill-opacity: 0; }
  rect.box { fill: var(--hue); fill-opacity: .18; stroke: var(--hue); stroke-width: 1.5; }
  rect.box-pending, rect.waiting { stroke-dasharray: 4 3; }
  rect.box-held { stroke: var(--ink); stroke-width: 3; }
  rect.box-gone { fill-opacity: 0; stroke-width: .5; }
  rect.panel { fill: none; stroke: var(--note); stroke-width: .7; }
  .box-gone { text-decoration: line-through; }
  rect.untold { stroke: none; fill-opacity: .3; }
  rect.refused, rect.plain, rect.says { fill: var(--ground); fill-opacity: 1; stroke: var(--note); stroke-width: 1; }
  rect.says { stroke: var(--ink); }
  rect.uncommitted { stroke-dasharray: 4 3; }
  rect.again { fill: var(--wrong); stroke: var(--wrong); stroke-width: 3; }
  rect.verdict { fill-opacity: .1; }
  .good { fill: var(--right); }
  .bad { fill: var(--wrong); }
  text.badge, text.inverse { fill: var(--ground); }
  .struck { text-decoration: line-through; }
  path { fill: none; stroke: var(--ink); stroke-width: 1.5; }
  path.cut { stroke: var(--t5); stroke-width: 2; }
  path.link { stroke-dasharray: 2 3; }
  path.rule { stroke: var(--note); stroke-width: .5; }
  .frame:target ~ .frame { visibility: hidden; }
`

// DrawTall puts the frames below each other, for a phone.
func (s Strip) DrawTall() string { return s.draw(1, tallWidth-2*margin) }

// DrawWide puts the frames side by side, for a slide or a wide window. More than three take two rows.
func (s Strip) DrawWide() string {
	perRow := len(s.Frames)
	if perRow > 3 {
		perRow = (perRow + 1) / 2
	}
	if perRow == 2 {
		return s.draw(perRow, tallWidth-2*margin)
	}
	return s.draw(perRow, leastFrame)
}

// draw returns the picture, with frames that are at least as wide as least.
func (s Strip) draw(perRow int, least float64) string {
	var body strings.Builder
	var width, y float64
	for first := 0; first < len(s.Frames); first += perRow {
		x := float64(margin)
		var row []placedFrame
		for i := first; i < min(first+perRow, len(s.Frames)); i++ {
			c := placedFrame{strip: s, Frame: s.Frames[i], number: i, x: x, sent: map[diagram.Message]float64{}}
			c.width = max(least, c.left(c.longest()+1)-x)
			row = append(row, c)
			x += c.width + frameGap
		}
		width = max(width, x-frameGap+margin)
		y = drawRow(&body, row, y)
	}

	words := legend(body.String())
	body.WriteString(`<g class="legend">` + "\n")
	y = paragraph(&body, "note", margin, y, width-2*margin, words)
	body.WriteString("</g>\n")

	return svg.File(int(width), int(y)+margin, s.Title, stripStyle, body.String())
}

// drawRow draws frames side by side below top, with their captions. It returns where they end.
func drawRow(b *strings.Builder, row []placedFrame, top float64) float64 {
	drawn := make([]strings.Builder, len(row))
	y := top
	for i, c := range row {
		y = max(y, c.drawCaption(&drawn[i], top))
	}
	y = drawLevel(drawn, row, y)

	for i, c := range row {
		fmt.Fprintf(b, `<g class="frame" id="frames-%d">`+"\n%s", c.number+1, &drawn[i])
		if i > 0 {
			svg.Stroke(b, "rule", "M%.0f %.0f V%.0f", c.x-frameGap/2, top+margin, y)
		}
		svg.Stroke(b, "rule", "M%.0f %.0f h%.0f", c.x-frameGap/2, y, c.width+frameGap)
		b.WriteString("</g>\n")
	}
	return y + 2
}

// drawLevel draws frames below y, with each node, panel and client level across them. It returns where they end.
func drawLevel(drawn []strings.Builder, row []placedFrame, y float64) float64 {
	level := func(draw func(c placedFrame, b *strings.Builder, y float64) float64) {
		start := y
		for i, c := range row {
			y = max(y, draw(c, &drawn[i], start))
		}
	}

	level(placedFrame.drawIndexes)
	tops := map[string]float64{}
	for node, n := range row[0].Logs {
		tops[n.Name] = y
		level(func(c placedFrame, b *strings.Builder, y float64) float64 { return c.drawNode(b, node, y) })
	}
	for _, owner := range namesIn(row, placedFrame.ownersWithoutLog) {
		tops[owner] = y
		level(func(c placedFrame, b *strings.Builder, y float64) float64 { return c.drawOwner(b, owner, y) })
	}
	level(placedFrame.drawAnswers)
	for _, client := range namesIn(row, placedFrame.clients) {
		tops[client] = y + clientMiddle - boxHeight/2
		level(func(c placedFrame, b *strings.Builder, y float64) float64 { return c.drawRequest(b, client, y) })
	}
	level(placedFrame.drawVerdict)

	for i, c := range row {
		c.drawLinks(&drawn[i], tops)
	}
	return y + 6
}

// namesIn returns the names that any of the frames has, in the order in which they first appear.
func namesIn(row []placedFrame, namesOf func(placedFrame) []string) (all []string) {
	for _, c := range row {
		for _, name := range namesOf(c) {
			if !slices.Contains(all, name) {
				all = append(all, name)
			}
		}
	}
	return all
}

// legend explains those signs in the drawn frames that have no word next to them.
func legend(frames string) string {
	var words []string
	for _, sign := range []struct{ class, meaning string }{
		{"ring", "Ring: leader."},
		{"term", "t1: term 1."},
		{"pending", "Dashed box: not committed."},
		{"unsynced", "Hollow box: not synced."},
		{"new", "+: new."},
		{"struck", "Struck out: gone."},
		{"zigzag", "Zigzag: cut off."},
		{"link", "×: cut link."},
		{"call", "Thick arrow: a client's request, or its answer."},
	} {
		if regexp.MustCompile(`class="([^"]* )?` + sign.class + `[ "]`).MatchString(frames) {
			words = append(words, sign.meaning)
		}
	}
	return strings.Join(words, " ")
}

// paragraph writes words below y, in lines that fit the width. It returns the last line's y.
func paragraph(b *strings.Builder, class string, x, y, width float64, words string) float64 {
	for _, line := range plain.Wrap(words, int(width)/svg.LetterWidth) {
		y += captionLine
		svg.Text(b, class, x, y, "start", line)
	}
	return y
}
