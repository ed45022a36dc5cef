package power

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
)

// recorder writes a Recording. The kernel reports a call before it is carried out, and never its result. So
// the recorder looks at the directory before each call, and records how it differs from the last look.
// That also catches the writes to a mapped file.
type recorder struct {
	root string

	mu         sync.Mutex
	out        *os.File // nil after an error
	count      int      // how many changes have been recorded
	files      map[fileID]*recordedFile
	names      map[fileName]*recordedFile // as of the last look
	syncWrites map[uint32]*recordedFile   // by thread: where a write that syncs itself may be under way
}

// recordedFile is a file or a directory that the recorder has seen.
type recordedFile struct {
	number   fileNumber
	openFile *os.File // keeps its inode number from being used again
	mode     fs.FileMode
	path     string   // from the root; "" until it has been seen there
	contents contents // as far as they have been recorded
}

// newRecorder begins a recording in the file at path. What is below root already counts as durable.
func newRecorder(root, path string) (*recorder, error) {
	out, err := os.Create(path)
	if err != nil {
		return nil, err
	}
	r := &recorder{root: root, out: out, files: map[fileID]*recordedFile{}, syncWrites: map[uint32]*recordedFile{}}
	dir, err := r.find(root)
	if dir == nil {
		return nil, cmp.Or(err, fs.ErrNotExist)
	}
	dir.path = "."
	r.beginSync("")()
	return r, nil
}

// look records what has changed since the last look.
func (r *recorder) look() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lookLocked()
}

func (r *recorder) lookLocked() {
	if r.out == nil {
		return
	}
	names, paths, err := r.stableList()
	if err != nil {
		r.failLocked(err)
		return
	}
	r.recordNames(names, paths)
	for _, f := range slices.SortedFunc(maps.Keys(paths), func(a, b *recordedFile) int { return cmp.Compare(a.number, b.number) }) {
		r.recordContents(f)
	}
}

// beginSync is called when the program begins to sync the file or directory at path, or everything if path
// is "". The caller must call end just before that sync returns.
func (r *recorder) beginSync(path string) (end func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lookLocked()
	c := change{Kind: synced, File: allFiles, Text: "the sync of all files"}
	if path != "" {
		f, _ := r.find(path) // a file outside need not be readable
		if f == nil {
			return func() {}
		}
		r.recordContents(f) // if it is outside, it may be moved inside later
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

// beginSyncWrite is called before a thread makes a write that syncs itself, to the file at path.
func (r *recorder) beginSyncWrite(thread uint32, path string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lookLocked()
	if f, _ := r.find(path); f != nil {
		r.syncWrites[thread] = f
	}
}

// callReturned is called when a thread's previous call is known to be over.
func (r *recorder) callReturned(thread uint32) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if f := r.syncWrites[thread]; f != nil {
		r.recordContents(f)
		delete(r.syncWrites, thread)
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
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() && !info.IsDir() {
		return nil, ignoreGone(err)
	}
	if known := r.files[fileIDOf(info)]; known != nil {
		return known, nil
	}

	open, err := os.Open(path)
	if err != nil {
		return nil, ignoreGone(err)
	}
	if info, err = open.Stat(); err != nil { // the path may mean another file by now
		return nil, errors.Join(err, open.Close())
	}
	if known := r.files[fileIDOf(info)]; known != nil {
		return known, open.Close()
	}
	f := &recordedFile{number: rootDir + fileNumber(len(r.files)), openFile: open, mode: info.Mode()}
	r.files[fileIDOf(info)] = f
	return f, nil
}

// stableList returns every name below the root, and a path for every file. Another thread's rename may be under
// way, which one list could show half done. So it lists until the result repeats.
func (r *recorder) stableList() (names map[fileName]*recordedFile, paths map[*recordedFile]string, err error) {
	for previous := r.names; ; previous = names {
		names, paths = map[fileName]*recordedFile{}, map[*recordedFile]string{}
		if err := r.list(rootDir, "", names, paths); err != nil || maps.Equal(names, previous) {
			return names, paths, err
		}
	}
}

func (r *recorder) list(dir fileNumber, dirPath string, names map[fileName]*recordedFile, paths map[*recordedFile]string) error {
	entries, err := os.ReadDir(filepath.Join(r.root, dirPath))
	if err != nil {
		return ignoreGone(err)
	}
	for _, entry := range entries {
		path := filepath.Join(dirPath, entry.Name())
		if entry.Type()&fs.ModeSymlink != 0 {
			return fmt.Errorf("%s is a symbolic link, which the harness cannot record", path)
		}
		f, err := r.find(filepath.Join(r.root, path))
		if f != nil {
			names[fileName{dir, entry.Name()}], paths[f] = f, path
			if f.mode.IsDir() {
				err = r.list(f.number, path, names, paths)
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// recordNames records how names differ from those of the last look.
func (r *recorder) recordNames(names map[fileName]*recordedFile, paths map[*recordedFile]string) {
	c := change{Kind: namesChanged}
	for name, f := range r.names {
		if names[name] == nil {
			c.Names = append(c.Names, nameChange{fileName: name})
			c.Path, c.Text = f.path, "the removal of "+f.quoted()
		}
	}
	moves := c.Names != nil
	for name, f := range names {
		if r.names[name] == f {
			continue
		}
		c.Names = append(c.Names, nameChange{name, f.number, f.mode, f.path == ""})
		c.Path, c.Text = paths[f], fmt.Sprintf("the creation of `%s`", paths[f])
		if moves && f.path != "" {
			c.Text = fmt.Sprintf("the rename of %s to `%s`", f.quoted(), paths[f])
		}
	}

	r.names = names
	for f, path := range paths {
		f.path = path
	}
	if c.Names != nil {
		r.record(c)
	}
}

// recordContents records how a file differs from what has been recorded.
func (r *recorder) recordContents(f *recordedFile) {
	if f.mode.IsDir() {
		return
	}
	now, err := readContents(f.openFile)
	if err != nil {
		r.failLocked(err)
		return
	}
	if now.equal(f.contents) {
		return
	}

	if now.Size < f.contents.Size {
		r.record(change{Kind: truncated, File: f.number, Path: f.path, Text: "the truncation of " + f.quoted(), Size: now.Size})
		f.contents = f.contents.resized(now.Size)
	}
	if sectors := changedSectors(f.contents, now); len(sectors) > 0 || now.Size > f.contents.Size {
		r.record(change{Kind: written, File: f.number, Path: f.path, Text: "a write to " + f.quoted(), OldSize: f.contents.Size, Size: now.Size, Sectors: sectors})
	}
	f.contents = now

	if slices.Contains(slices.Collect(maps.Values(r.syncWrites)), f) {
		c := f.syncChange()
		c.Covers = r.count
		r.record(c)
	}
}

// changedSectors returns those sectors of now that differ from before, by offset.
func changedSectors(before, now contents) map[int64][]byte {
	sectors := map[int64][]byte{}
	for _, pages := range []map[int64][]byte{before.Pages, now.Pages} {
		for at := range pages {
			for offset := at; offset < at+pageSize; offset += sectorSize {
				if sector := now.sector(offset); !bytes.Equal(sector, before.sector(offset)) {
					sectors[offset] = sector
				}
			}
		}
	}
	return sectors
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
