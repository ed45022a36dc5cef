package change

import (
	"regexp"
	"slices"
	"strings"
)

// IsTuning reports whether the code differs from ours only in its settings, such as a size or a timeout.
func (c Change) IsTuning() bool {
	parts := c.WithCommits().parts
	return len(parts) > 0 && !slices.ContainsFunc(parts, func(p part) bool { return !p.isTuned })
}

// These patterns match code that has a space before each token.
const (
	literal  = `\d[\w.]*`
	timeUnit = `time \. (Microsecond|Millisecond|Second|Minute|Hour)`
)

var (
	quantity = regexp.MustCompile(` (` + literal + ` << ` + literal + `|` + timeUnit + `)\b`)
	factor   = regexp.MustCompile(` (\*|/|<<) ` + literal + `| ` + literal + ` \*`)
	amount   = regexp.MustCompile(` ` + literal)
	defaults = regexp.MustCompile(`[wW]ithDefaults$`)
)

// withoutAmounts returns code that is the same for 4 << 20 and 100, or for timeout and 2*timeout.
// In a function, a bare number is an amount only in a constant, because the 0 in n > 0 is part of its logic.
func withoutAmounts(d declaration) string {
	var code strings.Builder
	for _, l := range d.lines {
		text := " " + strings.Join(l.tokens, " ")
		text = quantity.ReplaceAllString(text, " #")
		text = factor.ReplaceAllString(text, "")
		if d.holdsSettings() || l.tokens[0] == "const" {
			text = amount.ReplaceAllString(text, " #")
		}
		code.WriteString(text)
	}
	return code.String()
}

// holdsSettings reports whether every number in d is a setting.
func (d declaration) holdsSettings() bool {
	return d.lines[0].tokens[0] != "func" || defaults.MatchString(d.name)
}
