package main

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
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

var nextLine = regexp.MustCompile(`(?m)^\*\*Next:\*\* \[[^\]]+\]\(([^)#]+)[^)]*\)$`)

// nextOf returns the page to which a page's last line leads.
func nextOf(t *testing.T, name string) string {
	t.Helper()
	text := strings.TrimSpace(strings.Join(readPage(t, name).prose(), "\n"))
	found := nextLine.FindAllStringSubmatch(text, -1)
	require.Len(t, found, 1, "%s must have one line **Next:** [where to](page.md)", name)
	require.True(t, strings.HasSuffix(text, found[0][0]), "%s must end with its Next", name)
	return path.Join(path.Dir(name), found[0][1])
}

// listedUnder returns the pages that mkdocs.yml lists under a key of its second level, such as a tab of the menu.
func listedUnder(t *testing.T, key string) (names []string) {
	t.Helper()
	list := regexp.MustCompile(`(?m)^` + key + `:\n((?:    .*\n)+)`).FindStringSubmatch(testdir.Text(t, "../../mkdocs.yml"))
	require.NotNil(t, list, "mkdocs.yml has no %q", key)
	for _, name := range regexp.MustCompile(`\S+\.md`).FindAllString(list[1], -1) {
		names = append(names, "docs/"+name)
	}
	return names
}

// thePath returns the pages in the first tab of the site's menu.
func thePath(t *testing.T) []string {
	names := listedUnder(t, `nav:\n  - .*`)
	require.Greater(t, len(names), 16, "two pages for each stage, and more")
	return names
}

func TestTheStepsHaveTheirOwnTab(t *testing.T) {
	ours := []string{"docs/02-processes.md", "docs/matrix.md", "docs/harness.md", "docs/zoo.md", "docs/bench.md", "docs/backup.md"}
	inside, err := pages("../../docs/inside")
	require.NoError(t, err)
	require.NotEmpty(t, inside)
	for _, name := range inside {
		ours = append(ours, "docs/inside/"+name)
	}
	assert.Subset(t, listedUnder(t, "  - The eight steps"), ours)
}

func TestAChapterEndsWithItsStepAndItsExercises(t *testing.T) {
	root := os.DirFS("../..")
	matching := func(pattern string) []string {
		names, err := fs.Glob(root, pattern)
		require.NoError(t, err)
		require.NotEmpty(t, names, pattern)
		return names
	}
	for n := 1; n <= 8; n++ {
		step := matching(fmt.Sprintf("steps/%02d-*/README.md", n))[0]
		var endings string // several chapters may share a step's exercises
		for _, chapter := range matching(fmt.Sprintf("docs/%02d-*.md", n)) {
			sections := strings.Split(strings.Join(readPage(t, chapter).lines, "\n"), "\n## ")
			ending := sections[len(sections)-1]
			assert.Contains(t, ending, step, chapter)
			assert.Contains(t, ending, fmt.Sprintf("make step-%d", n), chapter)
			assert.Contains(t, ending, fmt.Sprintf("make exercise-%d.", n), chapter)
			endings += ending
		}
		for _, exercise := range matching(fmt.Sprintf("exercises/%02d-*/*/README.md", n)) {
			assert.Contains(t, endings, exercise)
		}
	}
}

// A page that is listed as moved needs no place in the menu, so it must have nothing to read.
func TestAMovedPageOnlyPointsOnwards(t *testing.T) {
	for _, name := range listedUnder(t, "  moved") {
		p := readPage(t, name)
		assert.Zero(t, len(p.blocks), "blocks in %s", name)
		assert.Less(t, len(strings.Fields(strings.Join(p.lines, " "))), 150, "words in %s", name)
	}
}

func TestNextLeadsAlongTheMenu(t *testing.T) {
	names := thePath(t)
	assert.Equal(t, names[1], nextOf(t, "README.md"), "the README and the front page lead to the same place")
	for i, name := range names[:len(names)-1] {
		assert.Equal(t, names[i+1], nextOf(t, name), "after %s", name)
	}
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
// When you rename or move a section, leave <a id="old-name"></a> where a reader can find the way.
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
