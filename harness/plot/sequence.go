package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"zeyrho/harness/internal/docs/svg"
)

// sequence is a sequence diagram: a lane for each client and node, and time
// running downwards. Every event has a row to itself, so no two labels can collide.
type sequence struct {
	title    string // alternative text, for those who cannot see the picture
	headline string
	verdict  string // the last line, without its ✓ or ✗
	lanes    []lane // left to right; at least two
	rows     []row  // sorted by time; the first is at 0 ms
	spans    []span // later ones are drawn over earlier ones
}

// lane is a client or a node.
type lane struct {
	name       string
	role, term string // a node's, when the diagram begins
}

// row is an arrow between two lanes, or a note beside one lane if to is empty.
type row struct {
	at       int64
	from, to string
	class    string // see sequenceStyle
	text     string
}

// span is something that lasts: a bar on a lane, or a band across all lanes if
// lane is empty.
type span struct {
	at, until int64
	lane      string
	class     string // see sequenceStyle
}

// Lengths in a sequence diagram.
const (
	timesEnd  = 48 // the right edge of the column of times
	firstLane = 68
	lastLane  = 326 // leaves room for the lane's heading
	namesTop  = 26  // below the headline
	laneTop   = namesTop + 58
	rowHeight = 26
	barWidth  = 6
	labelGap  = 11 // between a lane and a label
	edge      = 8  // around the headline and the verdict
)

// A label has an outline in the colour of what is behind it, which hides the lanes that it crosses.
const sequenceStyle = `
  svg { --client: #0a58ca; --fault: #8a5300; --shade: #f5efe6; }
  @media (prefers-color-scheme: dark) { svg { --client: #8ab8ff; --fault: #f0b37e; --shade: #332f31; } }
  svg { color: var(--ink); font-size: 12px; }
  text, rect, circle { fill: currentColor; }
  path { stroke: currentColor; stroke-width: 1.6; fill: none; }
  .label { stroke: var(--ground); stroke-width: 7; stroke-linejoin: round; paint-order: stroke; }
  .shaded { stroke: var(--shade); }
  .name, .headline, .verdict { font-weight: bold; }
  .headline, .verdict { font-size: 13px; }
  rect.verdict { fill-opacity: .12; }
  .right { color: var(--right); }
  .note, .time { color: var(--note); }
  .lane { color: var(--note); stroke-width: 1; stroke-dasharray: 3 4; opacity: 0.6; }
  .client { color: var(--client); }
  .wrong { color: var(--wrong); font-weight: bold; }
  .fault, .lost { color: var(--fault); }
  rect.fault { fill: var(--shade); }
  .shaft.lost { stroke-dasharray: 5 4; }
  .epoch1 { color: var(--one); } .epoch2 { color: var(--two); }
  .follower, .learner { opacity: 0.3; }
`

func (s sequence) draw(w io.Writer) error {
	var b strings.Builder
	svg.Begin(&b, width, int(s.bottom())+rowHeight+2*edge, s.title, sequenceStyle)
	svg.Text(&b, "headline", edge, 20, "start", s.headline)
	for _, sp := range s.spans {
		s.drawSpan(&b, sp)
	}
	svg.Text(&b, "time", timesEnd, laneTop+6, "end", "ms")
	for _, l := range s.lanes {
		x := s.x(l.name)
		svg.Text(&b, "name", x, namesTop+20, "middle", l.name)
		svg.Text(&b, "note", x, namesTop+36, "middle", l.role)
		svg.Text(&b, "note", x, namesTop+51, "middle", l.term)
		fmt.Fprintf(&b, `<path class="lane" d="M%.1f %d V%.1f"/>`+"\n", x, laneTop, s.bottom())
	}
	for i, r := range s.rows {
		y := rowY(i)
		svg.Text(&b, "time", timesEnd, y+4, "end", fmt.Sprintf("%.1f", float64(r.at-s.rows[0].at)/1e6))
		if r.to == "" {
			s.drawNote(&b, r, y)
		} else {
			s.drawArrow(&b, r, y+7)
		}
	}
	s.drawVerdict(&b, s.bottom()+edge)
	b.WriteString("</svg>\n")
	_, err := io.WriteString(w, b.String())
	return err
}

// drawVerdict draws the last line below y. It gets a ✗ if a client was wronged.
func (s sequence) drawVerdict(b *strings.Builder, y float64) {
	class, sign := "verdict right", "✓"
	if slices.ContainsFunc(s.spans, func(sp span) bool { return sp.class == "wrong" }) {
		class, sign = "verdict wrong", "✗"
	}
	svg.Rect(b, class, edge, y, width-2*edge, rowHeight)
	svg.Text(b, class, edge+6, y+17, "start", sign)
	svg.Text(b, "verdict", edge+23, y+17, "start", s.verdict)
}

// index returns the number of the lane with that name, or -1 if there is none.
func (s sequence) index(name string) int {
	return slices.IndexFunc(s.lanes, func(l lane) bool { return l.name == name })
}

func (s sequence) x(lane string) float64 {
	return firstLane + float64(s.index(lane)*(lastLane-firstLane))/float64(len(s.lanes)-1)
}

// rowY returns the middle of row i.
func rowY(i int) float64 { return float64(laneTop + (i+1)*rowHeight) }

func (s sequence) bottom() float64 { return rowY(len(s.rows)) }

// y returns the middle of the first row at or after an instant, or the end of
// the lanes if the instant is outside the diagram.
func (s sequence) y(at int64) float64 {
	if at < s.rows[0].at {
		return laneTop
	}
	if i := slices.IndexFunc(s.rows, func(r row) bool { return r.at >= at }); i >= 0 {
		return rowY(i)
	}
	return s.bottom()
}

func (s sequence) drawSpan(b *strings.Builder, sp span) {
	top, bottom := s.y(sp.at), s.y(sp.until)
	x, w := s.x(sp.lane)-barWidth/2, barWidth
	switch {
	case sp.lane == "": // around its first and last rows
		x, w, top, bottom = 0, width, top-rowHeight/2, bottom+rowHeight/2
	case strings.HasPrefix(sp.lane, "client"): // extend it as far as its arrows
		bottom += rowHeight / 3
	}
	fmt.Fprintf(b, `<rect class="%s" x="%.1f" y="%.1f" width="%d" height="%.1f"/>`+"\n", sp.class, x, top, w, bottom-top)
}

// labelClass returns the classes of a row's label.
func (s sequence) labelClass(r row) string {
	shades := func(sp span) bool { return sp.lane == "" && sp.at <= r.at && r.at <= sp.until }
	if slices.ContainsFunc(s.spans, shades) {
		return "label shaded " + r.class
	}
	return "label " + r.class
}

// drawNote draws a dot on a lane, with its label on the right or, if there is no room, on the left.
func (s sequence) drawNote(b *strings.Builder, r row, y float64) {
	x := s.x(r.from)
	start, anchor := x+labelGap, "start"
	if start+float64(len(r.text)*svg.LetterWidth) > width {
		start, anchor = x-labelGap, "end"
	}
	svg.Text(b, s.labelClass(r), start, y+4, anchor, r.text)
	fmt.Fprintf(b, `<circle class="%s" cx="%.1f" cy="%.1f" r="4.5"/>`+"\n", r.class, x, y)
}

// drawArrow draws an arrow with its label next to the sender. A lost message
// ends in a cross, short of its lane.
func (s sequence) drawArrow(b *strings.Builder, r row, y float64) {
	from, to := s.x(r.from), s.x(r.to)
	way, anchor := 1.0, "start"
	if to < from {
		way, anchor = -1, "end"
	}
	svg.Text(b, s.labelClass(r), from+way*labelGap, y-7, anchor, r.text)
	end, tip := to-way*(barWidth/2+1), fmt.Sprintf("m%g -4 l%g 4 l%[1]g 4", -8*way, 8*way)
	if r.class == "lost" {
		end, tip = to-way*labelGap, "m-4 -4 l8 8 m0 -8 l-8 8"
	}
	fmt.Fprintf(b, `<path class="shaft %s" d="M%.1f %.1f H%.1f"/>`+"\n", r.class, from+way*barWidth/2, y, end)
	fmt.Fprintf(b, `<path class="%s" d="M%.1f %.1f %s"/>`+"\n", r.class, end, y, tip)
}
