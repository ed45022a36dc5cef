// Package edit makes the change that a lab asks its reader to make by hand.
package edit

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// gap is the line of a diff that stands for any number of lines.
var gap = regexp.MustCompile(`(?m)^ \s*// …\n`)

// Apply returns source as changed by diff. Indentation may differ, and "…" in a line stands for any text.
// The lines before the first gap must fit in exactly one place. Those after a gap go to the next place that fits.
func Apply(source, diff string) (string, error) {
	var done strings.Builder
	rest := source
	for i, part := range gap.Split(diff, -1) {
		lines := slices.Collect(strings.Lines(part))
		places := placeOf(lines).FindAllStringIndex(rest, -1)
		if len(places) == 0 || i == 0 && len(places) > 1 {
			return "", fmt.Errorf("these lines fit in %d places, not in one:\n%s", len(places), part)
		}
		done.WriteString(rest[:places[0][0]])
		rest = rest[places[0][0]:]
		for _, line := range lines {
			if added, ok := strings.CutPrefix(line, "+"); ok {
				done.WriteString(added)
				continue
			}
			old, after, _ := strings.Cut(rest, "\n")
			rest = after
			if !strings.HasPrefix(line, "-") {
				done.WriteString(old + "\n")
			}
		}
	}
	return done.String() + rest, nil
}

// placeOf returns a pattern for the code that some lines of a diff expect to find.
func placeOf(lines []string) *regexp.Regexp {
	pattern := "(?m)^"
	for _, line := range lines {
		if !strings.HasPrefix(line, "+") {
			code := regexp.QuoteMeta(strings.TrimSpace(line[1:]))
			pattern += `[ \t]*` + strings.ReplaceAll(code, "…", ".*") + `\n`
		}
	}
	return regexp.MustCompile(pattern)
}
