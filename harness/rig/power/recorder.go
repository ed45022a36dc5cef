package power

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"sync"
)

// recorder writes a Recording. The kernel reports a call before it is carried out, and never its result. So
// the recorder looks at the directory before each call, and records how it differs from the last look.
//
// A look covers the names (recorder_names.go), the size of each file, and the places that writes were
// aimed at (recorder_writes.go). Only a sync and a flush read whole files, which catches the writes to a mapped file.
type recorder struct {
	root    string
	watcher *nameWatcher // nil if there is none to be had; then the calls that change names must be reported

	mu     sync.Mutex
	out    *os.File // nil after an error
	count  int      // how many changes have been recorded
	files  map[fileID]*recordedFile
	names  nameTable                 // as of the last look
	writes map[uint32]*recordedWrite // by thread: the writes that may be under way

	onlyWrites bool // whether no call has opened or resized a file since the last write
}

// recordedFile is a file or a directory that the recorder has seen.
type recordedFile struct {
	number   fileNumber
	openFile *os.File // keeps its inode number from being used again
	mode     fs.FileMode
	path     string   // from the root; "" until it has been seen there
	contents contents // as far as they have been recorded

	unread         []byteRange // where it may differ from contents, apart from its end and the writes under way
	unsyncedWrites int         // how many writes to it have begun since its last sync
}

// newRecorder begins a recording in the file at path. What is below root already counts as durable.
func newRecorder(root, path string) (*recorder, error) {
	out, err := os.Create(path)
	if err != nil {
		return nil, err
	}
	r := &recorder{root: root, out: out, files: map[fileID]*recordedFile{}, writes: map[uint32]*recordedWrite{}}
	dir, err := r.find(root)
	if dir == nil {
		return nil, cmp.Or(err, fs.ErrNotExist)
	}
	dir.path = "."
	r.watcher = newNameWatcher(dir)
	r.beginSync("")()
	return r, nil
}

// look records what has changed since the last look.
func (r *recorder) look() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.onlyWrites = false
	r.lookLocked()
}

// flush is like look, but reads every file whole.
func (r *recorder) flush() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.forgetAllContents()
	r.lookLocked()
}

// forgetAllContents makes the next look read every file whole.
func (r *recorder) forgetAllContents() {
	for _, f := range r.names {
		f.unread = []byteRange{wholeFile}
	}
}

// lookLocked reads the names before the contents, but records them afterwards. That way a rename never
// overtakes a write that came before it.
func (r *recorder) lookLocked() {
	if r.out == nil {
		return
	}
	steps, err := r.readNames()
	if err != nil {
		r.failLocked(err)
		return
	}

	r.recordWrites()
	for _, names := range steps {
		r.recordNames(r.names.withNewDirectories(names)) // they are never lost, so nothing else may share their change
		r.recordNames(names)
	}
}

// beginSync is called when the program begins to sync the file or directory at path, or everything if path
// is "". The caller must call end just before that sync returns. end is nil if there is no such file.
func (r *recorder) beginSync(path string) (end func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := change{Kind: synced, File: allFiles, Text: "the sync of all files"}
	r.forgetAllContents() // a write to another, mapped file may reach the disk before this sync does
	r.lookLocked()
	if path == "" {
		for _, f := range r.files {
			f.unsyncedWrites = 0
		}
	} else {
		f, _ := r.find(path) // a file outside need not be readable
		if f == nil {
			return nil
		}
		f.unsyncedWrites = 0
		if !slices.Contains(slices.Collect(maps.Values(r.names)), f) { // it may be moved inside later
			f.unread = []byteRange{wholeFile}
			r.recordContents(f)
		}
		c = f.syncChange()
	}
	c.Covers = r.count
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.lookLocked()
		r.record(c)
	}
}

// pathByInodeNumber returns a path to the file that has this inode number, or "".
func (r *recorder) pathByInodeNumber(number uint64) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lookLocked()
	for id, f := range r.files {
		if id.Number == number {
			return fmt.Sprint("/proc/self/fd/", f.openFile.Fd())
		}
	}
	return ""
}

func (f *recordedFile) syncChange() change {
	c := change{Kind: synced, File: f.number, Path: f.path, Text: "the sync of " + f.quoted()}
	if f.number == rootDir {
		c.Text = "the sync of DIR"
	}
	return c
}

func (f *recordedFile) quoted() string {
	if f.path == "" {
		return "a file outside DIR"
	}
	return "`" + f.path + "`"
}

// find returns the file or directory at path, or nil if there is none.
func (r *recorder) find(path string) (*recordedFile, error) {
	return findOrOpen(r.files, path, func(open *os.File, info os.FileInfo) *recordedFile {
		return &recordedFile{number: rootDir + fileNumber(len(r.files)), openFile: open, mode: info.Mode(), contents: contents{Pages: map[int64][]byte{}}}
	})
}

func (r *recorder) record(c change) {
	if r.out == nil {
		return
	}
	r.count++
	if err := json.NewEncoder(r.out).Encode(c); err != nil {
		_ = os.Remove(r.out.Name()) // so that Recording.Update fails
		r.out = nil
	}
}

// fail ends the recording with an error.
func (r *recorder) fail(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failLocked(err)
}

func (r *recorder) failLocked(err error) {
	r.record(change{Kind: recorderFailed, Text: err.Error()})
	r.out = nil
}
