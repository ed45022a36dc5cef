package main

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

// A picture that names functions says which: data-code="FILE NAME", as a code directive does.
func TestPicturesNameWhatIsThere(t *testing.T) {
	const root = "../.."
	pictures, err := filepath.Glob(root + "/docs/assets/*.svg")
	require.NoError(t, err)
	named := map[string]int{}
	for _, path := range pictures {
		picture, err := os.ReadFile(path)
		require.NoError(t, err)
		for _, m := range regexp.MustCompile(`data-code="([^"]*)"`).FindAllStringSubmatch(string(picture), -1) {
			_, err := code(root, m[1])
			require.NoError(t, err, path)
			named[filepath.Base(path)]++
		}
	}
	for _, picture := range []string{"04-put.svg", "05-put.svg"} {
		require.Positive(t, named[picture], "%s names no function", picture)
	}
}
