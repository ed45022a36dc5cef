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

// literal matches a number other than 0, which turns a setting off.
const literal = `(?:[1-9]|0[\w.])[\w.]*`

// These patterns match code that has a space before each token.
var (
	duration = regexp.MustCompile(` time \. (Microsecond|Millisecond|Second|Minute|Hour)\b`)
	size     = regexp.MustCompile(` ` + literal + ` << ` + literal)
	factor   = regexp.MustCompile(` (\*|/|<<) ` + literal + `| ` + literal + ` \*`)
	number   = regexp.MustCompile(` ` + literal)
	setting  = regexp.MustCompile(`^ const |^ \w+ : \S+ ,$`) // a local constant, or a field on a line of its own
	counting = regexp.MustCompile(` len \(| [+-] 1\b`)       // as in len(voters)/2 + 1
	defaults = regexp.MustCompile(`[wW]ithDefaults$`)
)

// withoutAmounts returns code that is the same for 4 << 20 and 100, or for timeout and 2*timeout.
// Most numbers in a function stay, because the 1 in n > 1 and the 2 in a majority are part of its logic.
func withoutAmounts(d declaration) string {
	var code strings.Builder
	for _, l := range d.lines {
		text := " " + strings.Join(l.tokens, " ")
		text = duration.ReplaceAllString(text, " #time")
		text = size.ReplaceAllString(text, " #")
		if d.holdsSettings() || !counting.MatchString(text) {
			text = factor.ReplaceAllString(text, "")
		}
		if d.holdsSettings() || setting.MatchString(text) {
			text = number.ReplaceAllString(text, " #")
		}
		code.WriteString(strings.ReplaceAll(text, "( # )", "#"))
	}
	return code.String()
}

// holdsSettings reports whether every number in d is a setting.
func (d declaration) holdsSettings() bool {
	return !d.isFunction() || defaults.MatchString(d.name)
}
