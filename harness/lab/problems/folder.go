package problems

import (
	"errors"
	"os"
	"path/filepath"
	"strings"

	"zeyrho/harness/rig/cmdline"
)

// markPath marks a file, or the files in a folder and its subfolders, in the order of their names.
// In a folder it passes over hidden files, editors' backups, and the table that is about to be written.
func markPath(path, table string) (sheets []markedSheet) {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		return []markedSheet{markFile(path)}
	}
	entries, err := os.ReadDir(path)
	if err != nil {
		return []markedSheet{notMarked(path, err)}
	}
	for _, e := range entries {
		file := filepath.Join(path, e.Name())
		info, err := os.Stat(file)
		switch {
		case strings.HasPrefix(e.Name(), ".") || strings.HasSuffix(e.Name(), "~") || cmdline.SameFile(file, table):
		case err == nil && !e.IsDir() && !info.Mode().IsRegular(): // a pipe would block, and a link to a folder may loop
			sheets = append(sheets, notMarked(file, errors.New("it isn't an ordinary file")))
		default:
			sheets = append(sheets, markPath(file, table)...)
		}
	}
	return sheets
}
