package stages

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"zeyrho/harness/rig/history"
)

// This file looks for snapshots in a node's DIR. Only hints rest on that, so it may miss one in a format of the store's own.

// snapshotField matches a field in JSON that holds a snapshot, and is not empty.
var snapshotField = regexp.MustCompile(`(?i)"snapshot"\s*:\s*(\{\s*"|"[^"])`)

// noteSnapshot records an event of that kind if the node has a snapshot in dir.
func (a *adapter) noteSnapshot(kind, node, dir string) {
	if name := findSnapshot(dir); name != "" {
		a.run.Rec.Event(history.Event{Kind: kind, Node: node, Text: name})
	}
}

// findSnapshot returns a file below dir whose name or beginning says that it holds a snapshot, or "".
func findSnapshot(dir string) (found string) {
	opened := 0
	fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return nil
		}
		file, err := os.Open(filepath.Join(dir, name))
		if err != nil { // a running store may just have renamed it
			return nil
		}
		defer file.Close()
		head := readHead(file)
		if len(head) > 0 && strings.Contains(strings.ToLower(name), "snap") || snapshotField.Match(head) {
			found = name
		}
		opened++
		if found != "" || opened == maxWatchedFiles {
			return fs.SkipAll
		}
		return nil
	})
	return found
}
