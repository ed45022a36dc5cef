package strip

import (
	"strings"

	"zeyrho/harness/lab/story/diagram"
	"zeyrho/harness/site/svg"
)

// apartStyle is for the signs that only a play has.
const apartStyle = `  path.call { stroke: var(--one); stroke-width: 2.5; }
`

// DrawApart returns a picture for each frame of the strips, without its caption, and a legend for them all.
// A node, a panel or a client has the same place in every picture.
func DrawApart(strips []Strip) (pictures []string, signs string) {
	var row []placedFrame
	for _, s := range strips {
		for i, f := range s.Frames {
			row = append(row, placedFrame{strip: s, Frame: f, number: i, x: margin, width: tallWidth - 2*margin, sent: map[diagram.Message]float64{}})
		}
	}

	drawn := make([]strings.Builder, len(row))
	height := drawLevel(drawn, row, 0)
	for i, c := range row {
		pictures = append(pictures, svg.File(tallWidth, int(height), c.Caption, stripStyle+apartStyle, drawn[i].String()))
	}
	return pictures, legend(strings.Join(pictures, ""))
}
