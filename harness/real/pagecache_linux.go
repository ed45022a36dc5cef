package real

import (
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"
)

// dirty returns how many pages of a file exist only in memory. ok is false if the system does not
// say. Linux does from 6.5 on, for anybody who may write to the file.
func dirty(name string) (pages uint64, ok bool) {
	f, err := os.Open(name)
	if err != nil {
		return 0, false
	}
	defer f.Close()
	var all unix.CachestatRange
	var got unix.Cachestat_t
	err = unix.Cachestat(uint(f.Fd()), &all, &got, 0)
	return got.Dirty + got.Writeback, err == nil
}

// TellsDirty reports whether Changed can tell which files in dir are on the disk. It cannot on a
// file system that lives in memory.
func TellsDirty(dir string) bool {
	f, err := os.CreateTemp(dir, "dirty")
	if err != nil {
		return false
	}
	defer os.Remove(f.Name())
	defer f.Close()
	f.WriteString("x")
	before, ok := dirty(f.Name())
	f.Sync()
	after, _ := dirty(f.Name())
	return ok && before > 0 && after == 0
}

// Changed returns the files under dir that have changed since the given time, in two lists: those
// not yet on the disk, and those that are on it completely.
func Changed(dir string, since time.Time) (inMemory, onDisk []string) {
	filepath.WalkDir(dir, func(name string, d os.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return nil
		}
		info, err := d.Info()
		if err != nil || info.ModTime().Before(since.Add(-10*time.Millisecond)) { // a file system's clock is coarse
			return nil
		}
		if pages, _ := dirty(name); pages > 0 {
			inMemory = append(inMemory, d.Name())
		} else {
			onDisk = append(onDisk, d.Name())
		}
		return nil
	})
	return inMemory, onDisk
}
