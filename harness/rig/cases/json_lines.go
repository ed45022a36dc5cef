package cases

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// FindJSONLines returns the file below dir that has the most lines, of those in which every line is JSON.
func FindJSONLines(dir string) (path string, lines [][]byte) {
	filepath.WalkDir(dir, func(candidate string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return nil
		}
		data, _ := os.ReadFile(candidate) // a file that cannot be read has no lines
		all := slices.Collect(bytes.Lines(data))
		if len(all) > len(lines) && !slices.ContainsFunc(all, func(line []byte) bool { return !json.Valid(line) }) {
			path, lines = candidate, all
		}
		return nil
	})
	return path, lines
}
