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

// TellsDirty reports whether Changes can tell which files in dir are on the disk.
func TellsDirty(dir string) bool { return ProbeDirty(dir) == nil }
