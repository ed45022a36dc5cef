package hunk_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/hunk"
)

func TestADiffIsAHeaderAndHunks(t *testing.T) {
	header, hunks, err := hunk.Parse("Title: A.\r\n\r\n@@ f.go @@\r\n a\r\n\r\n-b\r\n+c\r\n\r\n@@\r\n+d\r\n")
	require.NoError(t, err)
	assert.Equal(t, []string{"Title: A.", ""}, header)
	require.Equal(t, []hunk.Hunk{
		{Place: "f.go", Line: 3, Lines: []string{" a", " ", "-b", "+c"}},
		{Line: 9, Lines: []string{"+d"}},
	}, hunks)
	assert.Equal(t, "a\n\nb\n", hunks[0].Old())
	assert.Equal(t, "a\n\nc\n", hunks[0].New())
}

func TestALineWithoutASignIsNamed(t *testing.T) {
	_, _, err := hunk.Parse("@@ f.go @@\n-a\nb\n")
	assert.ErrorContains(t, err, "3: a line of a hunk begins with")
}
