package main

import (
	"fmt"
	"io/fs"
	"os"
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

// readPage reads a page by its path from the root of the repository.
func readPage(t *testing.T, name string) *page {
	t.Helper()
	text := testdir.Text(t, filepath.Join("../..", name))
	p, err := parsePage(name, text)
	require.NoError(t, err)
	return p
}

// nextLine matches the last line of a page. It may offer a builder a second link.
var nextLine = regexp.MustCompile(`(?m)^\*\*Next:\*\* \[([^\]]+)\]\(([^)#]+)[^)]*\)(?: · Building your own store\? \[([^\]]+)\]\(([^)#]+)\))?$`)

// onward is a link on a page's last line.
type onward struct{ text, page string }

// onwardsFrom returns a page's Next, and its offer to a builder, which may be empty.
func onwardsFrom(t *testing.T, name string) (next, build onward) {
	t.Helper()
	text := strings.TrimSpace(strings.Join(readPage(t, name).prose(), "\n"))
	found := nextLine.FindAllStringSubmatch(text, -1)
	require.Len(t, found, 1, "%s must have one line **Next:** [where to](page.md)", name)
	m := found[0]
	require.True(t, strings.HasSuffix(text, m[0]), "%s must end with its Next", name)
	if m[3] != "" {
		build = onward{m[3], path.Join(path.Dir(name), m[4])}
	}
	return onward{m[1], path.Join(path.Dir(name), m[2])}, build
}

// nextOf returns the page to which a page's last line leads.
func nextOf(t *testing.T, name string) string {
	t.Helper()
	next, _ := onwardsFrom(t, name)
	return next.page
}

// linkTo returns a link that calls a page by its title.
func linkTo(t *testing.T, name string) onward {
	t.Helper()
	for _, line := range readPage(t, name).lines {
		if title, ok := strings.CutPrefix(line, "# "); ok {
			return onward{title, name}
		}
	}
	require.Fail(t, "the page has no title", name)
	return onward{}
}

// listedUnder returns the pages that mkdocs.yml lists under a key of its second level, such as a tab of the menu.
func listedUnder(t *testing.T, key string) (names []string) {
	t.Helper()
	list := regexp.MustCompile(`(?m)^` + key + `:\n((?:    .*\n)+)`).FindStringSubmatch(testdir.Text(t, "../../mkdocs.yml"))
	require.NotNil(t, list, "mkdocs.yml has no %q", key)
	for _, name := range regexp.MustCompile(`\S+\.md`).FindAllString(list[1], -1) {
		if source, ok := strings.CutPrefix(name, "source/"); ok { // a page from outside docs
			names = append(names, strings.TrimSuffix(source, ".md"))
		} else {
			names = append(names, "docs/"+name)
		}
	}
	return names
}

// thePath returns the pages in the first tab of the site's menu.
func thePath(t *testing.T) []string {
	names := listedUnder(t, `nav:\n  - .*`)
	require.Greater(t, len(names), 24, "three pages at each number, and more")
	return names
}

func isBuildPage(name string) bool { return strings.HasPrefix(name, "docs/from-scratch/") }

// numbered returns the chapter, the step's page and the Build page of a number, which the menu must list in that order.
func numbered(t *testing.T, n int) (chapter, step, build string) {
	names := thePath(t)
	i := slices.IndexFunc(names, func(name string) bool { return strings.HasPrefix(name, fmt.Sprintf("docs/%02d-", n)) })
	require.Positive(t, i)
	require.Regexp(t, fmt.Sprintf(`^steps/%02d-.*/README.md$`, n), names[i+1])
	require.Regexp(t, fmt.Sprintf(`^docs/from-scratch/%02d-`, n), names[i+2])
	return names[i], names[i+1], names[i+2]
}

func TestEveryTourIsInTheMenu(t *testing.T) {
	inside, err := pages("../../docs/inside")
	require.NoError(t, err)
	require.NotEmpty(t, inside)
	for _, name := range inside {
		assert.Contains(t, listedUnder(t, "  - Go deeper"), "docs/inside/"+name)
	}
}

func TestAChapterBeginsWithItsIdeaInTheSmallStore(t *testing.T) {
	chapters := []string{"docs/members.md", "docs/08-partitions.md", "docs/08-two-phase-commit.md"}
	for n := 1; n <= 8; n++ {
		chapter, _, _ := numbered(t, n)
		chapters = append(chapters, chapter)
	}
	for _, chapter := range chapters {
		text := strings.Join(readPage(t, chapter).lines, "\n")
		first := strings.Split(text, "\n## ")[1]
		assert.Regexp(t, `^The idea in its simplest form\n\n> \*\*Built `, first, chapter)
		assert.Contains(t, first, "\n![", chapter)
		assert.Contains(t, first, "<!-- code: solutions/from-scratch/", chapter)

		beforeNext := nextLine.ReplaceAllString(text, "")
		assert.NotRegexp(t, `(?i)your\s+(store|stage)|\]\(from-scratch/`, beforeNext, "%s must not assume a builder", chapter)
	}
}

func TestALabLeadsToItsInsidePageAndThatToEveryExercise(t *testing.T) {
	for n := 1; n <= 8; n++ {
		_, step, _ := numbered(t, n)
		inside := "docs/inside/" + path.Base(path.Dir(step)) + ".md"
		lab := strings.Join(readPage(t, step).lines, "\n")
		assert.Contains(t, lab, fmt.Sprintf("make step-%d", n), step)
		assert.Contains(t, lab, inside, step)

		text := strings.Join(readPage(t, inside).lines, "\n")
		assert.Contains(t, text, fmt.Sprintf("make exercise-%d.1", n), inside)
		exercises, err := fs.Glob(os.DirFS("../.."), fmt.Sprintf("exercises/%02d-*/*/README.md", n))
		require.NoError(t, err)
		require.NotEmpty(t, exercises)
		for _, exercise := range exercises {
			assert.Contains(t, text, exercise, inside)
		}
	}
}

func TestNextLeadsAReaderAlongTheMenuPastEveryBuildPage(t *testing.T) {
	names := slices.DeleteFunc(thePath(t), isBuildPage)
	names = slices.DeleteFunc(names, func(name string) bool { return name == "docs/last-page.md" }) // only the menu leads there
	assert.Equal(t, names[1], nextOf(t, "README.md"), "the README and the front page lead to the same place")
	for i, name := range names[:len(names)-1] {
		next, _ := onwardsFrom(t, name)
		assert.Equal(t, linkTo(t, names[i+1]), next, "after %s", name)
	}
}

func TestNextOffersABuilderEachStageBeforeItsChapter(t *testing.T) {
	leadsTo := func(from, to string) {
		next, _ := onwardsFrom(t, from)
		assert.Equal(t, linkTo(t, to), next, "after %s", from)
	}
	offers := func(from, to string) {
		_, build := onwardsFrom(t, from)
		assert.Equal(t, linkTo(t, to), build, "after %s", from)
	}
	offers("docs/playground.md", "docs/from-scratch/index.md")
	leadsTo("docs/from-scratch/index.md", "docs/from-scratch/01-map.md")
	for n := 1; n <= 8; n++ {
		chapter, step, build := numbered(t, n)
		nextBuild := "docs/from-scratch/members.md"
		if n < 8 {
			_, _, nextBuild = numbered(t, n+1)
		}
		leadsTo(build, chapter)
		offers(chapter, nextBuild)
		offers(step, nextBuild)
	}
	leadsTo("docs/from-scratch/members.md", "docs/members.md")
	offers("docs/members.md", "docs/from-scratch/shards.md")
	leadsTo("docs/from-scratch/shards.md", "docs/08-partitions.md")
}

func TestNextLeadsAlongTheTeachersTab(t *testing.T) {
	names := listedUnder(t, "  - Teach it")
	for i, name := range names[:len(names)-1] {
		assert.Equal(t, names[i+1], nextOf(t, name), "after %s", name)
	}
}

func TestEveryPageEndsWithOneNext(t *testing.T) {
	names, err := pages("../../docs")
	require.NoError(t, err)
	require.NotEmpty(t, names)
	for _, name := range names {
		assert.NotEqual(t, "docs/"+name, nextOf(t, "docs/"+name))
	}
}

// Other sites link to our pages. Each line of the file is a page and the anchors that it must keep.
// If a released program prints an anchor, keep it: leave <a id="old-name"></a> where a reader can find the way.
func TestPublishedAddressesLeadSomewhere(t *testing.T) {
	text := testdir.Text(t, "testdata/addresses.txt")
	for line := range strings.Lines(text) {
		words := strings.Fields(line)
		anchors := readPage(t, words[0]).anchors()
		for _, anchor := range words[1:] {
			assert.True(t, anchors[anchor], "%s#%s", words[0], anchor)
		}
	}
}
