package site

import (
	"fmt"
	"html"
	"os"
	"path"
	"path/filepath"
	"regexp"
)

// drawing matches a line that shows an SVG file, and captures the file's address without its ending.
var drawing = regexp.MustCompile(`^!\[.*\]\((\S+)\.svg\)$`)

// historyInPicture matches the description that cmd/plot puts into the picture of a history without dots.
var historyInPicture = regexp.MustCompile(`<metadata>(\{"bars":.*)</metadata>`)

// enrichPicture lets a wide window show NAME-wide.svg in place of NAME.svg, if there is such a file. It hands the
// picture of a history to docs/assets/dots.js, with which the reader places its dots. Any other line stays as it is.
func (s *Site) enrichPicture(page, line string) string {
	m := drawing.FindStringSubmatch(line)
	if m == nil {
		return line
	}
	wide := m[1] + "-wide.svg"
	if _, err := os.Stat(filepath.Join(s.Root, "docs", path.Dir(page), wide)); err == nil {
		return fmt.Sprintf(`<picture><source media="(min-width: 45em)" srcset="%s">%s</picture>`, wide, line)
	}

	picture, err := os.ReadFile(filepath.Join(s.Root, "docs", path.Dir(page), m[1]+".svg"))
	described := historyInPicture.FindSubmatch(picture)
	if err != nil || described == nil { // mkdocs reports a picture that is missing
		return line
	}
	const area = "\n" + `<div class="dots" data-history="%s" markdown="1">` + "\n\n%s\n\n</div>"
	return fmt.Sprintf(area, html.EscapeString(string(described[1])), line)
}
