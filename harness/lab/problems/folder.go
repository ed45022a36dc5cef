package problems

import (
	"errors"
	"os"
	"path/filepath"
	"strings"

	"zeyrho/harness/rig/cmdline"
)

// submission is a file that was handed in.
type submission struct {
	file string
	err  error // why it must not be opened, if anything
}

// submissionsAt returns a file, or the files in a folder and its subfolders, in the order of their names.
// In a folder it passes over hidden files, editors' backups, and the table that is about to be written.
func submissionsAt(path, table string) (found []submission) {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		return []submission{{file: path}}
	}
	entries, err := os.ReadDir(path)
	if err != nil {
		return []submission{{path, err}}
	}
	for _, e := range entries {
		file := filepath.Join(path, e.Name())
		info, err := os.Stat(file)
		switch {
		case strings.HasPrefix(e.Name(), ".") || strings.HasSuffix(e.Name(), "~") || cmdline.SameFile(file, table):
		case err == nil && !e.IsDir() && !info.Mode().IsRegular(): // a pipe would block, and a link to a folder may loop
			found = append(found, submission{file, errors.New("it isn't a regular file")})
		default:
			found = append(found, submissionsAt(file, table)...)
		}
	}
	return found
}
