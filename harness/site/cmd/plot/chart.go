package main

import (
	"fmt"
	"io"
	"math"
	"strings"

	"zeyrho/harness/site/svg"
)

// picture is some panels, one below the other, over the same x axis.
type picture struct {
	title  string // alternative text, for those who cannot see the picture
	panels []panel
	x      axis
	band   *band
}

// panel is a line chart.
type panel struct {
	title string // what y is, and its unit
	y     axis
	lines []line
}

// axis maps values to a length. The first and last ticks are its ends.
type axis struct {
	label string
	log   bool
	ticks []float64
}

// line is drawn through its points. Its name appears in the panel's legend.
type line struct {
	name   string
	class  string // a, b, c or d: a colour and a pattern of dashes; see style
	dots   bool   // if set, a dot marks each measured point
	points []point
}

type point struct{ x, y float64 }

// band is a part of the x axis that is shaded.
type band struct{ from, to float64 }

// Lengths in a picture.
const (
	left, right = 48, 18 // margins
	width       = 360
	height      = 150 // of the area that holds a panel's lines
	below       = 48  // space below that area, for the x axis
	lineHeight  = 18
	plotWidth   = width - left - right
)

const style = `
  text { font-size: 12px; fill: var(--note); }
  .head { font-size: 13px; font-weight: bold; fill: var(--ink); }
  .grid { stroke: var(--note); stroke-opacity: 0.3; }
  .band { fill: var(--note); fill-opacity: 0.13; }
  .line { fill: none; stroke: currentColor; stroke-width: 2; stroke-linejoin: round; }
  .dot, text.legend { fill: currentColor; }
  .a { color: var(--one); }
  .b { color: var(--wrong); stroke-dasharray: 6 3; }
  .c { color: var(--note); stroke-dasharray: 2 2; }
  .d { color: var(--two); stroke-dasharray: 9 2 2 2; }
`

// draw writes the picture. Coordinates are rounded to a tenth, so that the last
// digits of a calculation do not show.
func (p picture) draw(w io.Writer) error {
	var body strings.Builder
	top := 0
	for _, one := range p.panels {
		one.heading(&body, float64(top))
		top += one.above()
		p.panel(&body, one, float64(top))
		top += height + below
	}
	_, err := io.WriteString(w, svg.File(width, top, p.title, style, body.String()))
	return err
}

// above returns the space that the panel's heading takes.
func (p panel) above() int {
	legendRows := (len(p.lines) + 1) / 2
	return (2+legendRows)*lineHeight + 4
}

// heading draws the panel's title and, in two columns, its legend.
func (p panel) heading(b *strings.Builder, top float64) {
	svg.Text(b, "head", 8, top+20, "start", p.title)
	for i, l := range p.lines {
		x := float64(8 + i%2*width/2)
		y := top + float64(22+(1+i/2)*lineHeight)
		fmt.Fprintf(b, `<path class="line %s" d="M%.1f %.1f h24"/>`+"\n", l.class, x, y-4)
		svg.Text(b, "legend "+l.class, x+30, y, "start", l.name)
	}
}

// at returns v's place on the axis, from 0 to 1. A value beyond the axis is moved to its end.
func (a axis) at(v float64) float64 {
	from, to := a.ticks[0], a.ticks[len(a.ticks)-1]
	v = min(max(v, from), to)
	if a.log {
		from, to, v = math.Log(from), math.Log(to), math.Log(v)
	}
	return (v - from) / (to - from)
}

func (p picture) panel(b *strings.Builder, one panel, top float64) {
	x := func(v float64) float64 { return left + plotWidth*p.x.at(v) }
	y := func(v float64) float64 { return top + height*(1-one.y.at(v)) }
	if p.band != nil {
		fmt.Fprintf(b, `<rect class="band" x="%.1f" y="%.1f" width="%.1f" height="%d"/>`+"\n", x(p.band.from), top, x(p.band.to)-x(p.band.from), height)
	}
	for _, v := range one.y.ticks {
		fmt.Fprintf(b, `<path class="grid" d="M%d %.1f h%d"/>`+"\n", left, y(v), plotWidth)
		svg.Text(b, "", left-8, y(v)+4, "end", number(v))
	}
	for _, v := range p.x.ticks {
		svg.Text(b, "", x(v), top+height+18, "middle", number(v))
	}
	for _, l := range one.lines {
		l.draw(b, x, y)
	}
	svg.Text(b, "", width/2, top+height+36, "middle", p.x.label)
}

func (l line) draw(b *strings.Builder, x, y func(float64) float64) {
	var path strings.Builder
	verb := "M"
	for _, p := range l.points {
		fmt.Fprintf(&path, "%s%.1f %.1f", verb, x(p.x), y(p.y))
		verb = " L"
	}
	fmt.Fprintf(b, `<path class="line %s" d="%s"/>`+"\n", l.class, path.String())
	if !l.dots {
		return
	}
	for _, p := range l.points {
		fmt.Fprintf(b, `<circle class="dot %s" cx="%.1f" cy="%.1f" r="2.5"/>`+"\n", l.class, x(p.x), y(p.y))
	}
}

// extent returns the least and the greatest y of all points.
func extent(lines []line) (low, high float64) {
	low = math.Inf(1)
	for _, l := range lines {
		for _, p := range l.points {
			low, high = min(low, p.y), max(high, p.y)
		}
	}
	return low, high
}

// number formats a tick: thousands with a k, millions with an M.
func number(v float64) string {
	if v >= 1e6 {
		return fmt.Sprintf("%gM", v/1e6)
	}
	if v >= 1000 {
		return fmt.Sprintf("%gk", v/1000)
	}
	return fmt.Sprintf("%.6g", v) // 3 times 0.2 is 0.6000000000000001
}

// fromZero returns a few round ticks that start at 0 and reach top.
func fromZero(top float64) []float64 {
	step := math.Pow(10, math.Floor(math.Log10(top)))
	for _, f := range []float64{0.5, 1, 2, 5} {
		if top <= 4*f*step {
			step *= f
			break
		}
	}
	ticks := []float64{0}
	for ticks[len(ticks)-1] < top {
		ticks = append(ticks, float64(len(ticks))*step)
	}
	return ticks
}

// powers returns the powers of base that enclose the interval [from, to].
func powers(base, from, to float64) []float64 {
	low := math.Floor(math.Log(from) / math.Log(base))
	ticks := []float64{math.Pow(base, low)}
	for ticks[len(ticks)-1] < to {
		ticks = append(ticks, math.Pow(base, low+float64(len(ticks))))
	}
	return ticks
}
