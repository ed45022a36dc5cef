package cases

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
)

// FindJSONLines returns the file below dir that has the most lines, of those in which every line is JSON.
func FindJSONLines(dir string) (path string, lines [][]byte) {
	filepath.WalkDir(dir, func(candidate string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return nil
		}
		data, _ := os.ReadFile(candidate) // a file that cannot be read has no lines
		var all [][]byte
		for line := range bytes.Lines(data) {
			if !json.Valid(line) {
				return nil
			}
			all = append(all, line)
		}
		if len(all) > len(lines) {
			path, lines = candidate, all
		}
		return nil
	})
	return path, lines
}
