package site

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/testdir"
)

func TestEveryFrameOfEveryPlayGetsItsPictureAndItsLitLine(t *testing.T) {
	inside, err := filepath.Glob("../../docs/inside/0[1-7]-*.md")
	require.NoError(t, err)
	require.Len(t, inside, 7)
	pages := map[string]string{} // each file's page on the site
	for _, file := range append(inside, "../../docs/inside/08-transactions.md") {
		pages[file] = "inside/" + filepath.Base(file)
	}
	for _, lab := range []string{"steps/08-transactions/shards/README.md", "steps/08-transactions/twophase/README.md"} {
		pages["../../"+lab] = sourcePage(lab)
	}

	for file, name := range pages {
		still := testdir.Text(t, file)
		s := Site{Root: "../.."}
		page := s.layOutPlays(name, still)

		plays, endings := strings.Count(page, `<div class="play"`), strings.Count(page, `<div class="frame endings"`)
		assert.Equal(t, strings.Count(still, "<!-- play: "), plays, file)
		assert.Positive(t, endings, "%s: a play breaks a rule", file)
		assert.Equal(t, plays-1, endings, "%s: one play only follows a request", file)
		assert.Equal(t, strings.Count(page, `<div class="frame`)+endings, strings.Count(page, "<img "), "%s: the endings have two pictures", file)
		assert.Equal(t, strings.Count(still, "// ▲ ")+strings.Count(still, "// ◀"), strings.Count(page, "<mark>"), file)
	}
}

func TestAListingIsStruckOutLitAndEscaped(t *testing.T) {
	got := readListing(strings.Split("```diff\n func f() {\n-\tif a < b {\n+\tif \"<b>\" {\n \t// ▲ 1 < 2\n }\n```", "\n")).html()
	assert.Contains(t, got, `<del style="--indent: 1"><span class="k">if</span> a &lt; b {</del>`)
	assert.Contains(t, got, `<span class="s">&#34;&lt;b&gt;&#34;</span> {<samp>1 &lt; 2</samp></mark></ins>`)
}
