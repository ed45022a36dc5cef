package main

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/testdir"
)

// A story has these two fields, as lines of its script or in its story.About.
var (
	storyTitle = regexp.MustCompile(`(?m)^\s*Title:`)
	storyRead  = regexp.MustCompile(`(?m)^\s*Read:\s+"?([^"\s]+)`)
)

// When a story ends in harm, make step-N sends the reader to that address.
func TestEveryStoryNamesAHeadingToRead(t *testing.T) {
	files := glob("../../../..", storyFiles, nestedStoryFiles)
	checked := 0
	for _, file := range files {
		text := testdir.Text(t, filepath.Join("../../../..", file))
		reads := storyRead.FindAllStringSubmatch(text, -1)
		assert.Len(t, reads, len(storyTitle.FindAllString(text, -1)), "%s: every story needs a Title and a Read", file)
		for _, read := range reads {
			checked++
			name, anchor, _ := strings.Cut(read[1], "#")
			if assert.FileExists(t, filepath.Join("../../../..", name), file) {
				assert.True(t, readPage(t, name).hasAnchor(anchor), "%s: %s has no heading #%s", file, name, anchor)
			}
		}
	}
	require.NotZero(t, checked, "no story was recognised")
	t.Logf("%d stories", checked)
}
