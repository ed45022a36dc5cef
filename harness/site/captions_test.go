package site_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAListingLinksItsFileOnce(t *testing.T) {
	const listing = "<!-- code: steps/a.go -->\n```go\npackage a\n```\n\n"
	page := convert(t, map[string]string{
		"steps/a.go": "package a\n",
		"steps/b.go": "package a\n",
		"docs/a.md":  listing + "<sup>[below](../steps/a.go)</sup>\n\n" + listing + "<sup>[another](../steps/b.go)</sup>\n",
	})("a.md")
	assert.Equal(t, 2, strings.Count(page, `class="origin"`))
	assert.NotContains(t, page, "below")
	assert.Contains(t, page, "another")
}
