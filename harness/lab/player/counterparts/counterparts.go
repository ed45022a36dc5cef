// Package counterparts reads the list of the functions in each step's heart.
package counterparts

import (
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"zeyrho/harness/rig/feature"
	"zeyrho/steps/support/saved"
)

// File is the path of the list, from the root. Its first lines explain the columns.
const File = "harness/scripts/counterparts.txt"

// Row is one function of a heart.
type Row struct {
	Line         int    // its line in File
	Step, Lesson string // such as 08 and shards; Lesson is "" for a step's first
	Small        string // the small store's function, or "-"
	Path, Name   string // the step's file, from the root, and its function
}

var row = regexp.MustCompile(`^(\d\d)-?(\S*) +(\S+) +(\S+) +(\S+)`)

// Read returns the rows of the repository at root, in order.
func Read(root string) (rows []Row, err error) {
	text, err := saved.ReadFile(filepath.Join(root, File))
	for i, line := range strings.Split(string(text), "\n") {
		if m := row.FindStringSubmatch(line); m != nil {
			rows = append(rows, Row{i + 1, m[1], m[2], m[3], path.Join("steps", feature.Dir(m[1]), m[4]), m[5]})
		}
	}
	return rows, err
}
