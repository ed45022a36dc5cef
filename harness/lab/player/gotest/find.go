package gotest

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// Pattern selects one test or subtest.
func Pattern(name string) string {
	return "^" + strings.ReplaceAll(regexp.QuoteMeta(name), "/", "$/^") + "$"
}

// FileOf returns the file in dir that declares a test, or dir if none does. Both paths begin at root.
func FileOf(root, dir, test string) string {
	files, _ := fs.Glob(os.DirFS(root), dir+"/*_test.go") // the pattern is valid
	for _, file := range files {
		text, _ := os.ReadFile(filepath.Join(root, file)) // it has just been compiled
		if strings.Contains(string(text), "\nfunc "+test+"(") {
			return file
		}
	}
	return dir
}
