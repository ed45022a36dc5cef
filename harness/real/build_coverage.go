package real

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
)

// counting reports whether the programs are built with counters for make coverage.
func counting() bool { return os.Getenv("GOCOVERDIR") != "" }

// copyTree copies the Go sources of the programs from root to tree, with an overlay applied.
func copyTree(root, tree, overlay string) error {
	var o struct{ Replace map[string]string }
	text, err := os.ReadFile(overlay)
	if err != nil {
		return err
	}
	if err := errors.Join(json.Unmarshal(text, &o), os.RemoveAll(tree)); err != nil {
		return err
	}

	for _, dir := range []string{"steps", "harness"} {
		if err := os.CopyFS(filepath.Join(tree, dir), os.DirFS(filepath.Join(root, dir))); err != nil {
			return err
		}
	}
	for _, name := range []string{"go.mod", "go.sum"} {
		o.Replace[filepath.Join(root, name)] = filepath.Join(root, name)
	}
	for file, other := range o.Replace {
		text, err := os.ReadFile(other)
		if err == nil {
			err = os.WriteFile(filepath.Join(tree, strings.TrimPrefix(file, root)), text, 0o644)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
