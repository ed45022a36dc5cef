package strip

import (
	"encoding/xml"
	"fmt"
	"strings"
)

// Parts says where the frames of a tall strip lie, so that a page can show one at a time.
type Parts struct {
	Width, Height int
	Frames        []Span // without their captions
	Legend        string
}

// Span is the distance from the top of a strip to the beginning and to the end of a frame.
type Span struct{ From, To int }

// ReadParts reads them from a strip's file.
func ReadParts(picture []byte) (p Parts, err error) {
	var file struct {
		ViewBox string `xml:"viewBox,attr"`
		Groups  []struct {
			Class string   `xml:"class,attr"`
			From  int      `xml:"data-from,attr"`
			To    int      `xml:"data-to,attr"`
			Lines []string `xml:"text"`
		} `xml:"g"`
	}
	if err := xml.Unmarshal(picture, &file); err != nil {
		return p, err
	}
	for _, g := range file.Groups {
		if g.Class == "legend" {
			p.Legend = strings.Join(g.Lines, " ")
		} else {
			p.Frames = append(p.Frames, Span{g.From, g.To})
		}
	}
	_, err = fmt.Sscanf(file.ViewBox, "0 0 %d %d", &p.Width, &p.Height)
	return p, err
}
