package site

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"zeyrho/harness/internal/feature"
)

const gridFile = "assets/matrix.svg"

var style = regexp.MustCompile(`(?s)<style>.*</style>\n`)

// grid returns the grid to put in place of its picture, styled by the site. It links only where
// there is something to see: from a column's head to its chapter, and from a cell marked ▶ to
// its recorded run.
func (s *Site) grid(picture string) string {
	text, err := os.ReadFile(filepath.Join(s.Root, "docs", gridFile))
	if err != nil {
		return picture
	}
	var columns []string
	var out strings.Builder
	scenario, at := "", 0
	for line := range strings.Lines(strings.Replace(style.ReplaceAllString(string(text), ""), `role="img"`, `role="group"`, 1)) {
		_, said, _ := strings.Cut(strings.TrimSuffix(line, "</text>\n"), ">")
		switch {
		case strings.HasPrefix(line, `<text class="head"`):
			columns = append(columns, said)
			line = fmt.Sprintf("<a href=%q>%s</a>\n", s.chapterOfColumn(said), strings.TrimSpace(line))
		case strings.HasPrefix(line, "<text "):
			scenario, at = said, 0
		case strings.HasPrefix(line, "<g "):
			if run := s.runOfCell(scenario, columns[at]); run != "" {
				marked := strings.Replace(strings.TrimSpace(line), "</text>", " ▶\ufe0e</text>", 1)
				line = fmt.Sprintf(`<a href=%q aria-label="Watch %s × %s">%s</a>`+"\n", run, scenario, columns[at], marked)
			}
			at++
		}
		out.WriteString(line)
	}
	return `<div class="matrix">` + "\n" + out.String() + "</div>\n\nA cell marked ▶\ufe0e has a recorded run: click on it to watch."
}

// runOfCell returns the page of a cell's recorded run (the last, if it has several), or "".
func (s *Site) runOfCell(scenario, column string) string {
	for _, r := range slices.Backward(s.recordings) {
		if r.scenario == scenario && (r.column == column || r.column == feature.Step(column)) {
			return "runs/" + r.page
		}
	}
	return ""
}

// chapterOfColumn returns the page of a column's chapter.
func (s *Site) chapterOfColumn(column string) string {
	for _, c := range s.chapters {
		if c.opens(feature.Step(column)) {
			return c.page
		}
	}
	return "index.html"
}
