package site

import (
	"regexp"
	"strings"
)

var (
	// fold matches the beginning of a fold, and its summary.
	fold = regexp.MustCompile(`<details(?: markdown="1")?>\n?<summary>(.*?)</summary>`)
	// givesAway matches the summary of a fold that holds what the reader was asked to find.
	givesAway = regexp.MustCompile(`^(Solution|Answer|Hint|The answer|The verdict|What they say)`)
)

// markFolds gives each fold the class by which extra.css tells a spoiler from an aside.
//
// It also puts the summary on a line of its own. Some releases of Markdown otherwise wrap it in a
// paragraph, where browsers do not find it.
func markFolds(page, text string) string {
	return fold.ReplaceAllStringFunc(text, func(found string) string {
		summary, class := fold.FindStringSubmatch(found)[1], "aside"
		switch {
		case strings.HasPrefix(summary, "In another language"):
			class = "translation"
		case givesAway.MatchString(summary), page == "challenges.md": // a challenge's folds are its hints
			class = "spoiler"
		}
		return `<details class="` + class + `" markdown="1">` + "\n<summary>" + summary + "</summary>"
	})
}
