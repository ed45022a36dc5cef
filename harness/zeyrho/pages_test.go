package main_test

import (
	"html"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/browsertest"
	"zeyrho/harness/internal/sys/testdir"
)

func holdsEveryPage(t *testing.T, unpacked string) {
	linkMarks := regexp.MustCompile(`\]\([^)\s]*\)|\[`)
	// A chapter shows the download's commands. TestTheChaptersNeedOnlyTheDownload types them.
	chapter := regexp.MustCompile(`^(\d\d-[^/]+|members)\.md$`)
	lineWithCommand := regexp.MustCompile(`(?m)^.*(make (run|fresh|problems)-|go (run|build) |MINE=|/tmp/zeyrho/0\d|\./zeyrho |small-store/).*\n`)
	for name, text := range testdir.Files(t, root+"/docs") {
		held := read(t, unpacked, "docs/"+name)
		if page, isPage := strings.CutSuffix(name, ".md"); isPage {
			if chapter.MatchString(name) {
				text, held = lineWithCommand.ReplaceAllString(text, ""), lineWithCommand.ReplaceAllString(held, "")
			}
			assert.Equal(t, linkMarks.ReplaceAllString(text, ""), linkMarks.ReplaceAllString(held, ""), "only the links of %s may differ", name)
			assert.Contains(t, read(t, unpacked, "docs/"+page+".html"), "<code>./zeyrho</code> for <code>make</code>")
		}
	}
	assert.Contains(t, read(t, unpacked, "docs/contents.html"), `href="from-scratch/01-map.html"`)
	assert.NotContains(t, read(t, unpacked, "docs/projector.html"), ".build/", "its script links to the playground")
}

func noLinkIsDead(t *testing.T, unpacked string) {
	dead, followed := followLinks(t, unpacked)
	assert.Empty(t, dead)
	assert.Greater(t, followed, 1000)
	t.Logf("followed %d links", followed)
}

// The program's messages are among its bytes, whichever verb prints them.
func holdsThePagesThatAreNamed(t *testing.T, unpacked string) {
	named := regexp.MustCompile(`docs/[a-z0-9/-]+\.(md|html)`).FindAllString(read(t, unpacked, "zeyrho"), -1)
	require.Contains(t, named, "docs/stuck.html")
	for _, name := range named {
		assert.FileExists(t, filepath.Join(unpacked, name))
	}
}

func lacksTheAnswers(t *testing.T, unpacked string) {
	var pages strings.Builder
	for name, text := range testdir.Files(t, unpacked+"/docs") {
		assert.NotContains(t, name, "internal/mistakes")
		assert.NotContains(t, name, "solutions/challenges")
		pages.WriteString(html.UnescapeString(text))
	}

	const answers = root + "/solutions/challenges"
	if _, err := os.Stat(answers); err != nil {
		t.Skip("a handout has no answers to look for")
	}
	var stages strings.Builder
	for _, text := range testdir.Files(t, root+"/solutions/from-scratch") {
		stages.WriteString(text)
	}
	for name, answer := range testdir.Files(t, answers) {
		for line := range strings.Lines(answer) {
			line, isAdded := strings.CutPrefix(line, "+")
			line = strings.TrimSpace(line)
			isCode := isAdded || strings.HasSuffix(name, ".go")
			if isCode && len(line) >= 40 && !strings.Contains(stages.String(), line) {
				assert.False(t, strings.Contains(pages.String(), line), "a page quotes %s: %s", name, line)
			}
		}
	}
}

// The reader's store is in the same folder, and start.sh compiles what it finds below that.
func holdsNoSources(t *testing.T, unpacked string) {
	for name := range testdir.Files(t, unpacked) {
		assert.NotContains(t, []string{".go", ".java", ".jar", ".rs"}, path.Ext(name), name)
	}
}

func browserShowsThePages(t *testing.T, unpacked string) {
	b := browsertest.Start(t, 360, 640)
	b.Open("file://" + unpacked + "/docs/index.html")
	b.Await(`document.querySelector(".tour.live")`)

	b.Open("file://" + unpacked + "/docs/from-scratch/05-replication.html")
	b.Await(`document.images.length > 0 && [...document.images].every(picture => picture.naturalWidth > 0)`)
	assert.Equal(t, "false", b.Value(`document.querySelector("details.spoiler pre").checkVisibility()`), "a solution is folded")
	assert.Equal(t, "true", b.Value(`document.documentElement.scrollWidth <= innerWidth`), "the page does not scroll sideways")
	assert.Contains(t, b.Value(`document.querySelector(".next a").href`), "/docs/05-replication.html")
}
