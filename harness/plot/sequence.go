package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
)

// sequence is a sequence diagram: a lane for each client and node, and time
// running downwards. Every event has a row to itself, so no two labels can collide.
type sequence struct {
	title string // alternative text, for those who cannot see the picture
	lanes []lane // left to right; at least two
	rows  []row  // sorted by time; the first is at 0 ms
	spans []span // later ones are drawn over earlier ones
}

// lane is a client or a node.
type lane struct {
	name string
	role string // a node's role and epoch when the diagram begins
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
	sequenceWidth = 700
	firstLane     = 110 // leaves room for the times
	lastLane      = 555 // leaves room for a note
	laneTop       = 44
	rowHeight     = 26
	barWidth      = 12
)

const sequenceStyle = `
  svg { --ink: #1f2328; --note: #57606a; --client: #0b7285; --wrong: #c01c28; --fault: #8a5300; }
  @media (prefers-color-scheme: dark) {
    svg { --ink: #e6edf3; --note: #a5afba; --client: #3bc9db; --wrong: #ff7b72; --fault: #f0b37e; }
  }
  svg { color: var(--ink); font: 12px system-ui, sans-serif; }
  text, rect { fill: currentColor; }
  path { stroke: currentColor; stroke-width: 1.6; fill: none; }
  .name { font-size: 13px; font-weight: bold; }
  .note, .time { color: var(--note); }
  .time { font: 11px ui-monospace, SFMono-Regular, Menlo, Consolas, monospace; }
  .lane { color: #8b949e; stroke-width: 1; stroke-dasharray: 3 4; }
  .client { color: var(--client); }
  .wrong { color: var(--wrong); font-weight: bold; }
  .fault, .lost { color: var(--fault); }
  rect.fault { opacity: 0.1; }
  .shaft.lost { stroke-dasharray: 5 4; }
  .epoch1 { color: #3b7dd8; } .epoch2 { color: #8f4fd1; }
  .follower, .learner { opacity: 0.25; }
`

func (s sequence) draw(w io.Writer) error {
	var b strings.Builder
	begin(&b, sequenceWidth, int(s.bottom())+4, s.title, sequenceStyle)
	for _, l := range s.lanes {
		x := s.x(l.name)
		text(&b, "name", x, 20, "middle", l.name)
		text(&b, "note", x, 36, "middle", l.role)
		fmt.Fprintf(&b, `<path class="lane" d="M%.1f %d V%.1f"/>`+"\n", x, laneTop, s.bottom())
	}
	for _, sp := range s.spans {
		s.drawSpan(&b, sp)
	}
	for i, r := range s.rows {
		y := rowY(i)
		text(&b, "time", 72, y+4, "end", fmt.Sprintf("%.1f ms", float64(r.at-s.rows[0].at)/1e6))
		if r.to == "" {
			text(&b, r.class, s.x(r.from)+barWidth, y+4, "start", r.text)
		} else {
			s.drawArrow(&b, r, y+4)
		}
	}
	b.WriteString("</svg>\n")
	_, err := io.WriteString(w, b.String())
	return err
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
		x, w, top, bottom = 0, sequenceWidth, top-rowHeight/2, bottom+rowHeight/2
	case strings.HasPrefix(sp.lane, "client"): // extend it as far as its arrows
		bottom += rowHeight / 3
	}
	fmt.Fprintf(b, `<rect class="%s" x="%.1f" y="%.1f" width="%d" height="%.1f"/>`+"\n", sp.class, x, top, w, bottom-top)
}

// drawArrow draws an arrow with its label next to the sender. A lost message
// ends in a cross, short of its lane.
func (s sequence) drawArrow(b *strings.Builder, r row, y float64) {
	from, to := s.x(r.from), s.x(r.to)
	way, anchor := 1.0, "start"
	if to < from {
		way, anchor = -1, "end"
	}
	end, tip := to-way*(barWidth/2+1), fmt.Sprintf("m%g -4 l%g 4 l%[1]g 4", -8*way, 8*way)
	if r.class == "lost" {
		end, tip = to-way*2*barWidth, "m-4 -4 l8 8 m0 -8 l-8 8"
	}
	fmt.Fprintf(b, `<path class="shaft %s" d="M%.1f %.1f H%.1f"/>`+"\n", r.class, from+way*barWidth/2, y, end)
	fmt.Fprintf(b, `<path class="%s" d="M%.1f %.1f %s"/>`+"\n", r.class, end, y, tip)
	text(b, r.class, from+way*barWidth, y-5, anchor, r.text)
}
