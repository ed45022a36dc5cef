package site

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
)

// drawing matches a line that shows an SVG file, and captures the file's address without its ending.
var drawing = regexp.MustCompile(`^!\[.*\]\((\S+)\.svg\)$`)

// offerWide lets a wide window show NAME-wide.svg in place of NAME.svg, if there is such a file. It
// returns any other line as it is.
func (s *Site) offerWide(page, line string) string {
	m := drawing.FindStringSubmatch(line)
	if m == nil {
		return line
	}
	wide := m[1] + "-wide.svg"
	if _, err := os.Stat(filepath.Join(s.Root, "docs", path.Dir(page), wide)); err != nil {
		return line
	}
	return fmt.Sprintf(`<picture><source media="(min-width: 45em)" srcset="%s">%s</picture>`, wide, line)
}
