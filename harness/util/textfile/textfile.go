// Package textfile writes whole files.
package textfile

import (
	"os"
	"path/filepath"
)

// Write writes a file, and makes the folders that lead to it.
func Write(file, text string) error {
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return os.WriteFile(file, []byte(text), 0o644)
}

// Replace gives a file a new text, all at once. If that fails, as on a full disk, the file keeps its old one.
func Replace(file, text string) error {
	info, err := os.Stat(file)
	if err != nil {
		return err
	}
	draft := file + ".new"
	defer os.Remove(draft)
	if err := os.WriteFile(draft, []byte(text), info.Mode()); err != nil {
		return err
	}
	return os.Rename(draft, file)
}
