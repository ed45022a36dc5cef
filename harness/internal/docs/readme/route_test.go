package readme_test

import (
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/sys/testdir"
)

const (
	firstChapter = "docs/01-map.md"
	lastChapter  = "docs/real-systems.md" // not typed, because it needs real databases
	lastPage     = "docs/last-page.md"
)

var nextLink = regexp.MustCompile(`(?m)^\*\*Next:\*\* \[[^\]]+\]\(([^)#]+)`)

// route returns the pages that a reader meets by following Next, from the first chapter until the last,
// and then the last page.
func route(t *testing.T, root string) (pages []string) {
	for name := firstChapter; name != lastChapter; {
		require.NotContains(t, pages, name, "Next leads in a circle")
		pages = append(pages, name)
		m := nextLink.FindStringSubmatch(testdir.Text(t, filepath.Join(root, name)))
		require.NotNil(t, m, "%s has no Next", name)
		name = path.Join(path.Dir(name), m[1])
	}
	return append(pages, lastPage)
}

func isStepPage(name string) bool { return strings.HasPrefix(name, "steps/") }

// chapters returns the route without the steps' pages.
func chapters(t *testing.T, root string) []string {
	return slices.DeleteFunc(route(t, root), isStepPage)
}

// experimentsOf returns the text to follow: all of a chapter, or the section "Run it" of a step's page.
// Lines keep their numbers.
func experimentsOf(t *testing.T, root, name string) string {
	page := testdir.Text(t, filepath.Join(root, name))
	if !isStepPage(name) {
		return page
	}
	const heading = "\n## Run it\n"
	before, rest, found := strings.Cut(page, heading)
	require.True(t, found, "%s has no section Run it", name)
	section, _, _ := strings.Cut(rest, "\n## ")
	require.NotEmpty(t, scriptOf(section), "%s: Run it has no block and no Reader comment, so nothing would be typed", name)
	return strings.Repeat("\n", strings.Count(before, "\n")) + heading + section
}

func TestEveryChapterSaysWhatItAssumes(t *testing.T) {
	const root = "../../../.."
	names := chapters(t, root)
	require.Len(t, names, 12)
	assumes := regexp.MustCompile(`(?m)^- \*\*It assumes\*\* .*\(glossary\.md\)`)
	for _, name := range names {
		page := testdir.Text(t, filepath.Join(root, name))
		assert.True(t, assumes.MatchString(page), "%s needs a line **It assumes**, with a link to the glossary", name)
	}
}
