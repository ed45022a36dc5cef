package bench

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// quotedRatio matches a ratio that a page quotes from its table, and the name of that row:
// **0.72 times**<!--http-put-->.
var quotedRatio = regexp.MustCompile(`\*\*\S+ times\*\*<!--(\S+)-->`)

// Refresh puts table's text between the two marks with the given name, and updates the ratios that
// the Markdown page at path quotes from it. The marks are in that page, or in the file that it names
// with <!-- NAME: in FILE -->. If table is nil, Refresh only checks that the marks are there.
func Refresh(path, name string, table func() string) (err error) {
	defer catch(&err)
	tablePath := path
	elsewhere := regexp.MustCompile(`<!-- ` + regexp.QuoteMeta(name) + `: in (\S+) -->`)
	if m := elsewhere.FindSubmatch(got(os.ReadFile(path))); m != nil {
		tablePath = filepath.Join(filepath.Dir(path), string(m[1]))
	}
	before, after := aroundTable(tablePath, name)
	if table == nil {
		return nil
	}
	rows := table()
	must(os.WriteFile(tablePath, []byte(before+"\n"+rows+"\n"+after), 0o644))

	page, err := quoteRatios(string(got(os.ReadFile(path))), rows)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return os.WriteFile(path, []byte(page), 0o644)
}

// aroundTable returns a file's text before and after the table with the given name, marks included.
func aroundTable(path, name string) (before, after string) {
	begin, end := "<!-- "+name+": begin -->\n", "<!-- "+name+": end -->"
	before, rest, begins := strings.Cut(string(got(os.ReadFile(path))), begin)
	_, after, ends := strings.Cut(rest, end)
	if !begins || !ends {
		must(fmt.Errorf("%s: the table needs a place: the lines %q and %q", path, strings.TrimSpace(begin), end))
	}
	return before + begin, end + after
}

// quoteRatios returns page with each quoted ratio as table has it. A skipped row gives a dash.
func quoteRatios(page, table string) (string, error) {
	for _, quote := range quotedRatio.FindAllStringSubmatch(page, -1) {
		name := quote[1]
		row := regexp.MustCompile(`(?m)^\| ` + regexp.QuoteMeta(name) + ` \|[^|]*\|[^|]*\| (?:just \w+ )?(\S+)`).FindStringSubmatch(table)
		if row == nil {
			return "", fmt.Errorf("the page quotes %s, but the table has no such row: correct that name", name)
		}
		page = strings.ReplaceAll(page, quote[0], fmt.Sprintf("**%s times**<!--%s-->", row[1], name))
	}
	return page, nil
}
