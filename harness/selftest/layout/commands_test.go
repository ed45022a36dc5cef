package layout_test

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/util/testdir"
)

var (
	htmlComment = regexp.MustCompile(`(?s)<!--.*?-->`)
	// commandWithAPath matches a command that names a package or a script of the harness.
	commandWithAPath = regexp.MustCompile("(?:[\\s`\"']\\./|\\bzeyrho/|\\b(?:ba)?sh +)harness/[\\w./-]+")
	// forContributors matches the one section outside harness and .github that is not for users.
	forContributors = regexp.MustCompile(`(?s)\n## Changing a stage\n.*?(\n## |$)`)
)

// pathsInCommands returns the paths below harness that a page tells its reader to type.
func pathsInCommands(page string) []string {
	page = forContributors.ReplaceAllString(page, "$1")
	return commandWithAPath.FindAllString(htmlComment.ReplaceAllString(page, ""), -1)
}

// A path that users have typed could never move again.
func TestAUserReachesTheHarnessOnlyByMakeOrAVerb(t *testing.T) {
	pages := 0
	for _, name := range repository(t).Names {
		isPage := slices.Contains([]string{".md", ".html"}, path.Ext(name))
		if isPage && !strings.HasPrefix(name, "harness/") && !strings.HasPrefix(name, ".github/") {
			pages++
			assert.Empty(t, pathsInCommands(testdir.Text(t, root+"/"+name)), "%s: give the command a target of make, or a verb of go run ./harness", name)
		}
	}
	assert.NotZero(t, pages)
}

func TestAPathInACommandIsSeen(t *testing.T) {
	for page, want := range map[string]int{
		"Type `go run ./harness/a/b -x`.":                          1,
		"```sh\ngo test -bench . \\\n  ./harness/a\n```":           1,
		`{"type": ["$ go run zeyrho/harness/a"]}`:                  1,
		"`sh harness/scripts/a.sh`":                                1,
		"\n## Changing a stage\n\n## Next\ngo run ./harness/a":     1,
		"\n## Changing a stage\ngo run ./harness/a":                0,
		"`go run ./harness list`, and [a file](../harness/a/b.go)": 0,
		"<!-- drawn: go run ./harness/a\nexit: 1 -->":              0,
	} {
		assert.Len(t, pathsInCommands(page), want, page)
	}
}
