package main

import (
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A directive is invisible, so in the repository only a link tells a reader where a listing comes from.
func TestAChapterLinksTheFilesThatItQuotes(t *testing.T) {
	chapters, err := fs.Glob(os.DirFS("../../../.."), "docs/0*.md")
	require.NoError(t, err)
	require.NotEmpty(t, chapters)
	for _, chapter := range append(chapters, "docs/members.md", "docs/sharding.md", "docs/two-phase-commit.md") {
		p := readPage(t, chapter)
		prose := strings.Join(p.prose(), "\n")
		for _, b := range p.blocks {
			if b.is("code") {
				file, _, _ := strings.Cut(b.directive.arg, " ")
				assert.True(t, strings.Contains(prose, "](../"+file+")"), "%s:%d quotes %s: link to it in the text", chapter, b.line, file)
			}
		}
	}
}
