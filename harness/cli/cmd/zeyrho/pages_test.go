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

	"zeyrho/harness/util/browsertest"
	"zeyrho/harness/util/testdir"
)

var (
	// aboutAClone matches a passage that keeps a clone's commands.
	aboutAClone = regexp.MustCompile(`(?s)<!-- Clone -->(.*?)<!-- /Clone -->`)
	// hasOwnSpelling matches a clone's command for which the download has its own.
	hasOwnSpelling = regexp.MustCompile(`make (judge-|run-|fresh-|problems-|doctor|help-all|play\b|mark [A-Z]|scratch IN=)|` +
		`go run (\./harness (try|grade|launch|view|judge|problems|mark)\b|\./steps/[a-z0-9-]+([^a-z0-9/-]|$)|\./solutions/|-C )|` +
		`MINE=solutions/|/tmp/zeyrho-\$USER/0\d-|(python3|node) \.\./mine|\$ (cp -i solutions|go test -C \.\./mine)`)
)

// TestTheChaptersNeedOnlyTheDownload types the chapters' commands.
func holdsEveryPage(t *testing.T, unpacked string) {
	linkMarks := regexp.MustCompile(`\]\([^)\s]*\)|\[`)
	builds := regexp.MustCompile(`(?m)^go build -o /tmp/zeyrho-\$USER/0.*\n`)
	unitTests := regexp.MustCompile("```console\n[^`]*go test -C \\.\\./mine[^`]*```")
	lines := func(text string) []string { return strings.Split(linkMarks.ReplaceAllString(text, ""), "\n") }
	for name, text := range testdir.Files(t, root+"/docs") {
		held := read(t, unpacked, "docs/"+name)
		page, isPage := strings.CutSuffix(name, ".md")
		if !isPage {
			continue
		}
		assert.Contains(t, read(t, unpacked, "docs/"+page+".html"), "from-scratch/index.html#what-to-type")

		text = unitTests.ReplaceAllString(builds.ReplaceAllString(text, ""), "*(This run of Go's unit tests needs a clone, so it is left out.)*")
		want, got := lines(aboutAClone.ReplaceAllString(text, "$1")), lines(held)
		require.Len(t, got, len(want), name)
		for i, line := range want {
			if !hasOwnSpelling.MatchString(line) {
				assert.Equal(t, line, got[i], "only the links and the commands of %s may differ", name)
			}
		}
	}
	assert.Contains(t, read(t, unpacked, "docs/contents.html"), `href="from-scratch/01-map.html"`)
	assert.NotContains(t, read(t, unpacked, "docs/projector.html"), ".build/", "its script links to the playground")
}

func pagesShowItsCommands(t *testing.T, unpacked string) {
	ownVerb := regexp.MustCompile(`\./zeyrho ([a-z][a-z0-9-]*)(?:[^\w-]|$)`)
	verbs := map[string]string{} // a page for each
	for name, text := range testdir.Files(t, root+"/docs") {
		if path.Ext(name) != ".md" && name != "projector.html" && !strings.HasPrefix(name, "workshop-sheet") {
			continue
		}
		held := read(t, unpacked, "docs/"+name)
		var kept strings.Builder
		for _, passage := range aboutAClone.FindAllString(text, -1) {
			kept.WriteString(passage)
		}
		assert.Equal(t, hasOwnSpelling.FindAllString(kept.String(), -1), hasOwnSpelling.FindAllString(held, -1),
			"%s may show a clone's commands only in a passage about a clone", name)
		for _, m := range ownVerb.FindAllStringSubmatch(held, -1) {
			verbs[m[1]] = name
		}
	}

	require.Contains(t, verbs, "judge-4")
	u := newUser(t, unpacked)
	for verb, name := range verbs {
		assert.Contains(t, u.types("./zeyrho "+verb+" -h", 0), "usage: ./zeyrho ", "%s, on %s", verb, name)
	}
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
		assert.NotContains(t, name, "judge/mistakes")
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
	b.Await(`!document.querySelector(".puzzle").shadowRoot.querySelector(".board").inert`)
	b.Value(`document.querySelector(".tour").scrollIntoView()`)
	b.Await(`document.querySelector(".tour.live")`)

	b.Open("file://" + unpacked + "/docs/from-scratch/05-replication.html")
	b.Await(`document.images.length > 0 && [...document.images].every(picture => picture.naturalWidth > 0)`)
	assert.Equal(t, "false", b.Value(`document.querySelector("details.spoiler pre").checkVisibility()`), "a solution is folded")
	assert.Equal(t, "true", b.Value(`document.documentElement.scrollWidth <= innerWidth`), "the page does not scroll sideways")
	assert.Contains(t, b.Value(`document.querySelector(".next a").href`), "/docs/05-replication.html")
}
