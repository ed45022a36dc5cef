// Package testdir reads files and folders for a test, which fails if they cannot be read.
package testdir

import (
	"io/fs"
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

// Files returns the text of every file below dir, by its path from there.
// Links and empty folders are listed without text, so that a comparison notices a stray one.
func Files(t testing.TB, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	require.NoError(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() {
			files[name] = Text(t, filepath.Join(dir, name))
		} else {
			files[name] = ""
		}
		delete(files, filepath.Dir(name)) // the parent is not empty, or it is dir itself
		return err
	}))
	return files
}
