package site

import (
	"fmt"
	"html"
	"strings"
)

// caption returns the lines that name a listing's file and link to its place there. It returns none if
// the file is missing, as a solution may be in a class's copy.
func (s *Site) caption(page, file string, listing []string) []string {
	text, err := s.read(file)
	if err != nil {
		return nil
	}
	to := strings.TrimSuffix(relative(page, s.pageOf(file)), ".md") + ".html"
	line := firstLine(strings.Split(text, "\n"), listing)
	return []string{"", fmt.Sprintf(`<p class="origin"><a href="%s#L%d">%s</a></p>`, html.EscapeString(to), line, html.EscapeString(file)), ""}
}

// firstLine returns the number of the line from which a file agrees with a listing for longest.
// They need not agree to the end: a listing may skip comments and functions.
func firstLine(file, listing []string) int {
	best, longest := 0, 0
	for i := range file {
		n := 0
		for n < len(listing) && i+n < len(file) && strings.TrimSpace(file[i+n]) == strings.TrimSpace(listing[n]) {
			n++
		}
		if n > longest {
			best, longest = i, n
		}
	}
	return best + 1
}
