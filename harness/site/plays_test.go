package site

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/sys/testdir"
)

func TestEveryFrameOfEveryLabGetsItsPictureAndItsLitLine(t *testing.T) {
	labs, err := filepath.Glob("../../steps/*/*.md")
	require.NoError(t, err)
	require.Len(t, labs, 10)
	for _, file := range labs {
		still := testdir.Text(t, file)
		s := Site{Root: "../.."}
		page := s.layOutPlays(sourcePage(strings.TrimPrefix(file, "../../")), still)

		assert.Equal(t, 2, strings.Count(page, `<div class="play"`), "%s: one request followed, and one rule broken", file)
		assert.Equal(t, 1, strings.Count(page, `<div class="frame endings"`), file)
		assert.Equal(t, strings.Count(page, `<div class="frame`)+1, strings.Count(page, "<img "), "%s: the endings have two pictures", file)
		assert.Equal(t, strings.Count(still, "// ▲ ")+strings.Count(still, "// ◀"), strings.Count(page, "<mark>"), file)
	}
}

func TestAListingIsStruckOutLitAndEscaped(t *testing.T) {
	got := readListing(strings.Split("```diff\n func f() {\n-\tif a < b {\n+\tif \"<b>\" {\n \t// ▲ 1 < 2\n }\n```", "\n")).html()
	assert.Contains(t, got, `<del style="--indent: 1"><span class="k">if</span> a &lt; b {</del>`)
	assert.Contains(t, got, `<span class="s">&#34;&lt;b&gt;&#34;</span> {<samp>1 &lt; 2</samp></mark></ins>`)
}
