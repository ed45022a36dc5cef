package problems

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"zeyrho/harness/util/plain"
)

const (
	sheetWidth    = 78
	maxSeedLength = 64
)

// cleanSeed returns a seed without the spaces that an editor may change.
func cleanSeed(seed string) (string, error) {
	seed = plain.OneLine(seed)
	if seed == "" || utf8.RuneCountInString(seed) > maxSeedLength || !utf8.ValidString(seed) || strings.ContainsFunc(seed, unicode.IsControl) {
		return "", fmt.Errorf("a seed is a name or a number of 1 to %d printable characters, such as alice", maxSeedLength)
	}
	return seed, nil
}

// sheetText returns the sheet that a student fills in.
func sheetText(c chapter, seed string) string {
	tasks, fingerprint := c.draw(seed)
	parts := []string{
		fmt.Sprintf("Chapter: %s\nSeed: %s\nFingerprint: %s", c.name, seed, fingerprint),
		wrap("Keep the three lines above. Write each answer after its colon, with spaces between its parts. " +
			"If someone will read this sheet, add two sentences after each Why: the rule that decides the problem, and how it applies here."),
	}
	for i, t := range tasks {
		heading := fmt.Sprintf("Problem %d. %s", i+1, c.problems[i].title)
		parts = append(parts, "\n"+heading+"\n"+strings.Repeat("-", len(heading)))
		parts = append(parts, t.wording(), fmt.Sprintf("Answer %d:\nWhy %[1]d:", i+1))
	}
	return strings.Join(parts, "\n\n") + "\n"
}

// wording returns a task as a sheet prints it.
func (t task) wording() string {
	var parts []string
	for _, part := range t.text {
		if !strings.HasPrefix(part, tableIndent) {
			part = wrap(part)
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, "\n\n")
}

func wrap(paragraph string) string { return strings.Join(plain.Wrap(paragraph, sheetWidth), "\n") }
