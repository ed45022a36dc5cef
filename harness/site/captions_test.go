package site_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestEachListingLinksItsFile(t *testing.T) {
	const listing = "<!-- code: steps/a.go -->\n```go\npackage a\n```\n\n"
	page := convert(t, map[string]string{
		"steps/a.go": "package a\n",
		"docs/a.md":  listing + listing + "```go\npackage b\n```\n",
	})("a.md")
	assert.Equal(t, 2, strings.Count(page, `class="origin"`))
}
