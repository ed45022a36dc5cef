package scratch_test

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTheFilesThatStagesShareAreTheSame(t *testing.T) {
	read := func(file string) []byte {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		return text
	}
	for line := range strings.Lines(string(read("copies.txt"))) {
		line, _, _ = strings.Cut(line, "#")
		files := strings.Fields(line)
		for _, file := range files {
			assert.True(t, bytes.Equal(read(files[0]), read(file)), "%s differs from %s: type make refresh, or correct copies.txt", file, files[0])
		}
	}
}
