package site

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/testdir"
)

func TestEveryFrameOfEveryPlayGetsItsPictureAndItsLitLine(t *testing.T) {
	pages := map[string]string{} // each file's page on the site
	for _, page := range []string{"inside/04-journal.md", "inside/05-replication.md", "inside/07-failover.md"} {
		pages["../../docs/"+page] = page
	}
	for _, lab := range []string{"steps/08-transactions/shards/README.md", "steps/08-transactions/twophase/README.md"} {
		pages["../../"+lab] = sourcePage(lab)
	}

	for file, name := range pages {
		still := testdir.Text(t, file)
		s := Site{Root: "../.."}
		page := s.layOutPlays(name, still)

		plays, endings := strings.Count(page, `<div class="play"`), strings.Count(page, `<div class="frame endings"`)
		require.Positive(t, plays, file)
		assert.Equal(t, strings.Count(still, "<!-- play: "), plays, file)
		assert.Equal(t, strings.Count(still, "Both endings."), endings, file)
		assert.Equal(t, strings.Count(page, `<div class="frame`)+endings, strings.Count(page, "<img "), "%s: the endings have two pictures", file)
		assert.Equal(t, strings.Count(still, "// ▲ ")+strings.Count(still, "// ◀"), strings.Count(page, "<mark>"), file)
	}
}

func TestAListingIsStruckOutLitAndEscaped(t *testing.T) {
	got := readListing(strings.Split("```diff\n func f() {\n-\tif a < b {\n+\tif \"<b>\" {\n \t// ▲ 1 < 2\n }\n```", "\n")).html()
	assert.Contains(t, got, `<del style="--indent: 1"><span class="k">if</span> a &lt; b {</del>`)
	assert.Contains(t, got, `<span class="s">&#34;&lt;b&gt;&#34;</span> {<samp>1 &lt; 2</samp></mark></ins>`)
}
