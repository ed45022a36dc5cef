package main

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/pmezard/go-difflib/difflib"

	"zeyrho/harness/internal/judge/pythonstage"
)

// pythonDiff returns what a stage changes in our Python store, as a unified diff that patch -p1 can apply.
// The system's diff would not do, because GNU's and BSD's choose different hunks.
func pythonDiff(root, stage string) ([]string, error) {
	n, err := strconv.Atoi(stage)
	if err != nil || n < 1 || n > 8 {
		return nil, fmt.Errorf("python: %q: want a stage from 01 to 08", stage)
	}
	before, err := pythonstage.Files(os.DirFS(root), strconv.Itoa(n-1))
	if err != nil {
		return nil, err
	}
	after, err := pythonstage.Files(os.DirFS(root), strconv.Itoa(n))
	if err != nil {
		return nil, err
	}

	both := maps.Clone(before)
	maps.Copy(both, after)
	var out strings.Builder
	for _, name := range slices.Sorted(maps.Keys(both)) {
		d := difflib.UnifiedDiff{Context: 3}
		d.FromFile, d.A = side("a/", name, before)
		d.ToFile, d.B = side("b/", name, after)
		if err := difflib.WriteUnifiedDiff(&out, d); err != nil {
			return nil, err
		}
	}
	lines := strings.Split(strings.TrimSuffix(out.String(), "\n"), "\n")
	for i, line := range lines {
		if line == " " { // an unchanged empty line: editors remove its blank, and patch does without it
			lines[i] = ""
		}
	}
	return lines, nil
}

// side returns a file's label and lines for one side of a diff.
func side(prefix, name string, files map[string]string) (label string, lines []string) {
	text, exists := files[name]
	if !exists {
		return "/dev/null", nil
	}
	return prefix + name, slices.Collect(strings.Lines(text))
}
