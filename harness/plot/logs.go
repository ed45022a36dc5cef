package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"zeyrho/harness/internal/text/describe"
)

// strip is a picture of the nodes' logs at a few moments, in the playground's notation. Each node has a
// row of boxes under a row of indexes. A box holds an entry's content and its term, has the term's
// colour, and is dashed until the entry is committed.
type strip struct {
	title   string
	from    int // the first index that is drawn
	watched int // the index that an arrow points at; 0 if none
	frames  []frame
}

// frame is one moment of a strip.
type frame struct {
	caption string
	logs    []nodeLog
	answers []string // what clients have heard since the previous frame
}

// nodeLog is a node in one frame.
type nodeLog struct {
	Name    string
	Note    string
	Entries []logEntry // from index 1 on
	Commit  int
	CutOff  bool // if set, a line separates it from the nodes below
}

type logEntry struct {
	Index   int
	Term    int // 0 in a store that has no terms
	Content string
}

// Lengths in a strip.
const (
	tallWidth   = 360
	margin      = 8
	frameGap    = 20
	leastFrame  = 190 // the width that a caption needs on a slide
	boxWidth    = 54
	boxHeight   = 30
	entryPitch  = boxWidth + 4
	logPitch    = boxHeight + 5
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
  .name, .content, .answer { font-weight: bold; }
  .content, .term, .note { font-size: 12px; }
  .note { fill: var(--note); }
  path { fill: none; stroke: var(--wrong); stroke-width: 2; }
  path.rule { stroke: var(--note); stroke-width: .5; }
`

// drawTall puts the frames below each other, for a phone.
func (s strip) drawTall(w io.Writer) error {
	const width = tallWidth - 2*margin
	var body strings.Builder
	y := 2.0
	for _, f := range s.frames {
		y = paragraph(&body, "caption", margin, y, width, f.caption)
		y = s.drawFrame(&body, f, margin, y) + margin
		fmt.Fprintf(&body, `<path class="rule" d="M%d %.0f h%d"/>`+"\n", margin, y, width)
		y += 2
	}
	return s.finish(w, &body, tallWidth, y)
}

// drawWide puts the frames side by side, for a slide or a wide window. More than three take two rows.
func (s strip) drawWide(w io.Writer) error {
	perRow := len(s.frames)
	if perRow > 3 {
		perRow = (perRow + 1) / 2
	}
	var body strings.Builder
	var width, y float64
	for row := range slices.Chunk(s.frames, perRow) {
		right, bottom := s.drawRow(&body, row, y)
		width = max(width, right+margin)
		y = bottom + 4
	}
	return s.finish(w, &body, width, y)
}

// drawRow draws frames side by side below y, with their logs level. It returns where they end.
func (s strip) drawRow(b *strings.Builder, row []frame, y float64) (right, bottom float64) {
	var lefts []float64
	x, top := float64(margin), y
	for _, f := range row {
		width := max(leastFrame, s.left(f.longest()+1))
		top = max(top, paragraph(b, "caption", x, y, width, f.caption))
		lefts = append(lefts, x)
		x += width + frameGap
	}

	for i, f := range row {
		bottom = max(bottom, s.drawFrame(b, f, lefts[i], top))
	}
	for _, left := range lefts[1:] {
		fmt.Fprintf(b, `<path class="rule" d="M%.0f %.0f V%.0f"/>`+"\n", left-frameGap/2, y+margin, bottom)
	}
	return x - frameGap, bottom
}

// finish adds the legend below y and writes the picture.
func (s strip) finish(w io.Writer, body *strings.Builder, width, y float64) error {
	legend := "Solid: committed. Dashed: not yet."
	if s.frames[0].logs[0].Entries[0].Term > 0 {
		legend = "t1: term 1. " + legend
	}
	y = paragraph(body, "note", margin, y, width, legend)

	var b strings.Builder
	begin(&b, int(width), int(y)+margin, s.title, stripStyle)
	_, err := fmt.Fprintf(w, "%s%s</svg>\n", &b, body)
	return err
}

// left returns how far from a frame's left edge the boxes of an index begin. The notes come first.
func (s strip) left(index int) float64 {
	letters := len("leads t1") // or the wide letters of a short note would not fit
	for _, f := range s.frames {
		for _, n := range f.logs {
			letters = max(letters, len(n.Note))
		}
	}
	return float64(letters*letterWidth + (index-s.from)*entryPitch)
}

// longest returns the length of the longest log.
func (f frame) longest() (entries int) {
	for _, n := range f.logs {
		entries = max(entries, len(n.Entries))
	}
	return entries
}

// committed reports whether any node has committed e. The others may not have heard of that yet.
func (f frame) committed(e logEntry) bool {
	return slices.ContainsFunc(f.logs, func(n nodeLog) bool { return slices.Contains(n.Entries[:n.Commit], e) })
}

// drawFrame draws the indexes, the logs and the answers below y. It returns where they end.
func (s strip) drawFrame(b *strings.Builder, f frame, x, y float64) float64 {
	y += captionLine + 3
	for index := s.from; index <= f.longest(); index++ {
		middle := x + s.left(index) + boxWidth/2
		text(b, "note", middle, y, "middle", fmt.Sprint(index))
		if index == s.watched {
			fmt.Fprintf(b, `<path d="M%.0f %.0f v12 m-4 -5 l4 5 l4 -5"/>`+"\n", middle+13, y-11)
		}
	}

	y += 5
	for _, n := range f.logs {
		text(b, "name", x, y+13, "start", n.Name)
		if n.Note != "" {
			text(b, "note", x, y+26, "start", n.Note)
		}
		for _, e := range n.Entries {
			if e.Index >= s.from {
				drawEntry(b, e, x+s.left(e.Index), y, f.committed(e))
			}
		}
		y += logPitch
		if n.CutOff {
			teeth := int(s.left(f.longest()+1)) / 10
			fmt.Fprintf(b, `<path d="M%.0f %.0f%s"/>`+"\n", x, y, strings.Repeat(" l5 4 l5 -4", teeth))
			y += 9
		}
	}

	for _, answer := range f.answers {
		text(b, "answer", x, y+13, "start", answer)
		y += captionLine
	}
	return y
}

func drawEntry(b *strings.Builder, e logEntry, x, y float64, committed bool) {
	class := fmt.Sprintf("entry t%d", e.Term)
	if committed {
		class += " committed"
	}
	fmt.Fprintf(b, `<rect class="%s" x="%.0f" y="%.0f" width="%d" height="%d" rx="4"/>`+"\n", class, x, y, boxWidth, boxHeight)

	middle := x + boxWidth/2
	if e.Term == 0 {
		text(b, "content", middle, y+19, "middle", e.Content)
		return
	}
	text(b, "content", middle, y+13, "middle", e.Content)
	text(b, "term", middle, y+26, "middle", fmt.Sprintf("t%d", e.Term))
}

// paragraph writes words below y, in lines that fit the width. It returns the last line's y.
func paragraph(b *strings.Builder, class string, x, y, width float64, words string) float64 {
	for _, line := range describe.Wrap(words, int(width)/letterWidth) {
		y += captionLine
		text(b, class, x, y, "start", line)
	}
	return y
}
