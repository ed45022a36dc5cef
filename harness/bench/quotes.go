package bench

import (
	"fmt"
	"regexp"
	"strings"
)

// quotedRatio matches a ratio that a page quotes from its table, and the name of that row:
// **0.72 times**<!--http-put-->.
var quotedRatio = regexp.MustCompile(`\*\*\S+ times\*\*<!--(\S+)-->`)

// quoteRatios returns page with each quoted ratio as its table has it. A skipped row gives a dash.
func quoteRatios(page string) (string, error) {
	for _, quote := range quotedRatio.FindAllStringSubmatch(page, -1) {
		name := quote[1]
		row := regexp.MustCompile(`(?m)^\| ` + regexp.QuoteMeta(name) + ` \|[^|]*\|[^|]*\| (?:just \w+ )?(\S+)`).FindStringSubmatch(page)
		if row == nil {
			return "", fmt.Errorf("the page quotes %s, but the table has no such row: correct that name", name)
		}
		page = strings.ReplaceAll(page, quote[0], fmt.Sprintf("**%s times**<!--%s-->", row[1], name))
	}
	return page, nil
}
