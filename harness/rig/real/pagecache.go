package real

import (
	"os"
	"path/filepath"
	"time"
)

// Change is a file that has changed, and what the system says about it.
type Change struct {
	Name  string // without its directory
	Size  int64
	Dirty int64 // bytes that exist only in memory, in whole pages
	Err   error // why Dirty is not known
}

// OnDisk reports whether the file holds something, and all of it is known to be on the disk. An
// empty file has no page that could be dirty, so it proves no sync.
func (c Change) OnDisk() bool { return c.Err == nil && c.Size > 0 && c.Dirty == 0 }

// Changes returns the files under dir that have changed since the given time.
func Changes(dir string, since time.Time) (all []Change) {
	filepath.WalkDir(dir, func(name string, d os.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return nil
		}
		info, err := d.Info()
		if err != nil || info.ModTime().Before(since.Add(-10*time.Millisecond)) { // a file system's clock is coarse
			return nil
		}
		bytes, err := dirty(name)
		all = append(all, Change{d.Name(), info.Size(), bytes, err})
		return nil
	})
	return all
}

// Changed returns the names of the Changes, in two lists: the files that are not known to be on the
// disk, and those that are on it completely.
func Changed(dir string, since time.Time) (inMemory, onDisk []string) {
	for _, c := range Changes(dir, since) {
		if c.OnDisk() {
			onDisk = append(onDisk, c.Name)
		} else {
			inMemory = append(inMemory, c.Name)
		}
	}
	return inMemory, onDisk
}

// TellsDirty reports whether Changes can tell which files in dir are on the disk.
func TellsDirty(dir string) bool { return ProbeDirty(dir) == nil }
