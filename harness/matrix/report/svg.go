package report

import (
	"fmt"
	"html"
	"io"
	"slices"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/result"
)

// The picture of the matrix uses colours that can be read on light and on dark
// pages, and the same symbols as the text.
const svgStyle = `
  text { font: 13px ui-monospace, SFMono-Regular, Menlo, Consolas, monospace; fill: #1f2328; }
  .head { font-weight: bold; }
  .faint { fill: #8b949e; }
  .tile { fill: #eaeef2; }
  .good { fill: #1a7f37; } .planned { fill: #cf222e; } .odd { fill: #9a6700; }
  .good text, .planned text, .odd text { fill: #ffffff; }
  @media (prefers-color-scheme: dark) { text { fill: #e6edf3; } .tile { fill: #21262d; } }
`

// WriteSVG draws the matrix.
func (m *Matrix) WriteSVG(w io.Writer) {
	const letterW, cellW, cellH, gap, top = 8, 126, 24, 4, 30
	t := m.table()
	left := 0
	for _, s := range t.scenarios {
		left = max(left, letterW*len(s)+12)
	}
	width, height := left+len(t.columns)*cellW+8, top+len(t.scenarios)*cellH+8
	footnote := slices.ContainsFunc(m.Cells, result.Cell.Weaker)
	if footnote {
		width, height = max(width, letterW*len(weakerMeaning)+24), height+cellH
	}
	fmt.Fprintf(w, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" width="%d" height="%d" role="img">`, width, height, width, height)
	fmt.Fprintf(w, "\n<title>The matrix: scenarios by steps</title>\n<style>%s</style>\n", svgStyle)
	for i, c := range t.columns {
		fmt.Fprintf(w, `<text class="head" x="%d" y="20" text-anchor="middle">%s</text>`+"\n", left+i*cellW+(cellW-gap)/2, html.EscapeString(matrix.Heading(c)))
	}
	for i, s := range t.scenarios {
		y := top + i*cellH
		fmt.Fprintf(w, `<text x="4" y="%d">%s</text>`+"\n", y+16, html.EscapeString(s))
		for j, col := range t.columns {
			c := t.cells[place{s, col}]
			x := left + j*cellW
			tile, text := result.Looks[c.Look()].Tile, ""
			if c.Look() == result.Blank {
				text = "faint"
			}
			fmt.Fprintf(w, `<g class="%s"><rect class="%s" x="%d" y="%d" width="%d" height="%d" rx="3"/><text class="%s" x="%d" y="%d" text-anchor="middle">%s</text></g>`+"\n",
				tile, tile, x, y, cellW-gap, cellH-gap, text, x+(cellW-gap)/2, y+15, html.EscapeString(label(c)))
		}
	}
	if footnote {
		fmt.Fprintf(w, `<text class="note" x="4" y="%d">%s %s</text>`+"\n", height-12, weakerSign, weakerMeaning)
	}
	fmt.Fprintln(w, "</svg>")
}
