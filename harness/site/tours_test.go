package site_test

import (
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/testdir"
)

func TestAnyPageCanEmbedATourAndKeepsItsParagraph(t *testing.T) {
	read := convert(t, map[string]string{
		"docs/a.md":      "<!-- playground: tour=x&embed -->\n[Play](playground.md#x),\nthen read on.\n\nNext.\n",
		"docs/deep/b.md": "<!-- playground: tour=y&embed -->\n\n[Play](../playground.md#y)\n",
	})
	assert.Equal(t, `<div class="tour" data-src="play.html#tour=x&amp;embed" markdown="1">`+
		"\n\n[Play](play.html#tour=x),\nthen read on.\n\n</div>\n\nNext.\n", read("a.md"))
	assert.Equal(t, `<div class="tour" data-src="../play.html#tour=y&amp;embed" markdown="1">`+
		"\n\n[Play](../play.html#tour=y)\n\n</div>\n", read("deep/b.md"))
}

// The playground answers an unknown name with its first tour, so a typing error would go unnoticed.
func TestEveryEmbeddedTourExists(t *testing.T) {
	tours := testdir.Text(t, "playground/world/tours.json")
	pages, err := filepath.Glob("../../docs/*.md")
	require.NoError(t, err)
	embedded := regexp.MustCompile(`(?m)^<!-- playground: tour=([^& ]+)`)
	found := 0
	for _, page := range pages {
		for _, m := range embedded.FindAllStringSubmatch(testdir.Text(t, page), -1) {
			found++
			assert.True(t, regexp.MustCompile(`"name":\s*"`+regexp.QuoteMeta(m[1])+`"`).MatchString(tours), "%s embeds %s", page, m[1])
		}
	}
	assert.NotZero(t, found)
}
