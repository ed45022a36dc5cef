package stages

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/history"
)

const (
	maxWatchedFiles = 32
	watchedBytes    = 4096 // at the beginning of each file
)

// fileWatch records what a server's DIR holds between its starts. It watches no system calls, so it works on every
// machine. Only hints rest on it, so it leaves out what it cannot read.
type fileWatch struct {
	dir   string
	rec   *history.Recorder
	files []watchedFile // as of the latest look
}

type watchedFile struct {
	name string
	file *os.File // kept open, so that a file that is renamed over it is not taken for it
	head []byte
}

func (w *fileWatch) beforeStart() { w.look(cause.FilesAtStart) }

func (w *fileWatch) finish() {
	w.look(cause.FilesAtEnd)
	w.closeFiles()
}

// look records the files that were overwritten since the last look, and names the newest in an event of that kind.
func (w *fileWatch) look(kind string) {
	for _, f := range w.files {
		if !bytes.HasPrefix(readHead(f.file), f.head) {
			w.rec.Event(history.Event{Kind: cause.Overwritten, Text: f.name})
		}
	}
	w.closeFiles()

	var latest string
	var changed time.Time
	err := fs.WalkDir(os.DirFS(w.dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		info, err := entry.Info()
		if errors.Is(err, fs.ErrNotExist) { // the running store has just renamed or removed it
			latest, changed = name, time.Now()
		}
		if err != nil || info.Size() == 0 {
			return err
		}
		if info.ModTime().After(changed) {
			latest, changed = name, info.ModTime()
		}
		if len(w.files) == maxWatchedFiles {
			return nil
		}
		return w.watch(name, info.Size())
	})
	switch {
	case latest != "":
		w.rec.Event(history.Event{Kind: kind, Text: latest, Value: time.Since(changed).Seconds()})
	case err == nil:
		w.rec.Event(history.Event{Kind: kind, Text: cause.NoData})
	}
}

// watch remembers how a file begins. A right store may cut off a torn end, or fill space that it has reserved, so
// the second half and trailing zeros do not count.
func (w *fileWatch) watch(name string, size int64) error {
	file, err := os.Open(filepath.Join(w.dir, name))
	if err != nil {
		return err
	}
	head := readHead(file)
	head = head[:min(int64(len(head)), size/2)]
	w.files = append(w.files, watchedFile{name, file, bytes.TrimRight(head, "\x00")})
	return nil
}

func (w *fileWatch) closeFiles() {
	for _, f := range w.files {
		f.file.Close()
	}
	w.files = nil
}

func readHead(file *os.File) []byte {
	head := make([]byte, watchedBytes)
	n, _ := file.ReadAt(head, 0) // the file may be shorter
	return head[:n]
}

// snapshotField matches a field in JSON that holds a snapshot, and is not empty.
var snapshotField = regexp.MustCompile(`(?i)"snapshot"\s*:\s*(\{\s*"|"[^"])`)

// noteSnapshot records an event of that kind if the node has a snapshot in dir.
func (a *adapter) noteSnapshot(kind, node, dir string) {
	if name := findSnapshot(dir); name != "" {
		a.run.Rec.Event(history.Event{Kind: kind, Node: node, Text: name})
	}
}

// findSnapshot returns a file below dir whose name or beginning says that it holds a snapshot, or "".
// Only hints rest on that, so it may miss one in a format of the store's own.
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
