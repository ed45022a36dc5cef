// Package testdir reads files and folders for a test, which fails if they cannot be read.
package testdir

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// Text returns the text of a file.
func Text(t testing.TB, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	return string(text)
}

// Files returns the text of every file in dir, by name. It fails the test if dir holds a folder.
func Files(t testing.TB, dir string) map[string]string {
	t.Helper()
	entries, err := os.ReadDir(dir)
	require.NoError(t, err)
	files := map[string]string{}
	for _, e := range entries {
		files[e.Name()] = Text(t, filepath.Join(dir, e.Name()))
	}
	return files
}
