package cmdline

import (
	"os"
	"path/filepath"
	"strings"

	"zeyrho/harness/rig/describe"
)

// Near returns path as you would type it in the current directory.
func Near(path string) string {
	here, err := filepath.Abs(".")
	if short, wrong := filepath.Rel(here, path); err == nil && wrong == nil {
		return short
	}
	return path
}

// Harness returns the command that started this program.
func Harness() string {
	cached := strings.HasSuffix(filepath.Dir(os.Args[0]), "-d") // the program is in Go's build cache, wherever that is
	if cached || strings.Contains(os.Args[0], "go-build") {
		return "go run ./harness"
	}
	return describe.Word(os.Args[0])
}
