// Package power simulates a power failure for a real program, by discarding whatever it has not synced.
//
// Linux tells a Supply about every sync of the program, and the Supply notes what that sync has made
// durable. When the program has been killed, CutPower rewrites its directory so that it holds nothing else.
// This needs no root, no special file system and no help from the program.
//
// It keeps to what fsync(2) guarantees, which is less than most file systems do:
//   - A file has the contents that it had at its last sync. msync, and a write through a descriptor
//     with O_SYNC or O_DSYNC, sync only the pages that they touch.
//   - A directory has the files that it had at its last sync. Directories themselves are never lost.
//   - If a file was emptied, or replaced by a file that was never synced, that may have
//     reached the disk although the new contents have not. Then the file is empty.
//
// That is one power failure, at the program's end. For one between any two calls, the Supply makes a
// Recording of every change instead, and Recording.Crashes works out what each of them could leave.
//
// Files are known by their inodes, so it does not matter under which path the program sees them.
package power

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// disk is what is durable of the files below one directory. It is not safe for concurrent use.
type disk struct {
	root   string
	inodes map[fileID]*inode
}

// find returns the file or directory at path, or nil if there is none.
func (d *disk) find(path string) (*inode, error) {
	return findOrOpen(d.inodes, path, func(open *os.File, info fs.FileInfo) *inode {
		return &inode{openFile: open, access: permissionsOf(info)}
	})
}

// findOrOpen returns the entry of known for the file or directory at path, or nil if there is no such file. If it is
// not known yet, it is opened, and newEntry takes it over.
func findOrOpen[T any](known map[fileID]*T, path string, newEntry func(*os.File, fs.FileInfo) *T) (*T, error) {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() && !info.IsDir() {
		return nil, ignoreGone(err)
	}
	if entry := known[fileIDOf(info)]; entry != nil {
		return entry, nil
	}

	open, err := os.Open(path)
	if err != nil {
		return nil, ignoreGone(err)
	}
	if info, err = open.Stat(); err != nil { // the path may mean another file by now
		return nil, errors.Join(err, open.Close())
	}
	if entry := known[fileIDOf(info)]; entry != nil {
		return entry, open.Close()
	}
	entry := newEntry(open, info)
	known[fileIDOf(info)] = entry
	return entry, nil
}

// ignoreGone returns nil if err says that a file is gone. The program goes on while the disk looks.
func ignoreGone(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// walk calls visit for every file and directory below the root.
func (d *disk) walk(visit func(path string, n *inode) error) error {
	return filepath.WalkDir(d.root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.Type()&fs.ModeSymlink != 0 {
			return ignoreGone(err)
		}
		n, err := d.find(path)
		if n == nil {
			return err
		}
		n.belowRoot = true
		return visit(path, n)
	})
}

// trackAllFiles adds everything below the root to d.inodes.
func (d *disk) trackAllFiles() error { return d.walk(func(string, *inode) error { return nil }) }

// locate is find for a path that may lead anywhere. A file outside the root is returned too, because the
// program may move it inside after its sync.
func (d *disk) locate(path string) (*inode, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, ignoreGone(err)
	}
	if n := d.inodes[fileIDOf(info)]; n != nil && n.belowRoot {
		return n, nil
	}
	if err := d.trackAllFiles(); err != nil {
		return nil, err
	}
	if info.IsDir() {
		return d.inodes[fileIDOf(info)], nil
	}
	n, _ := d.find(path) // a file outside need not be readable
	return n, nil
}

// byInodeNumber returns the file below the root that has this inode number, or nil.
func (d *disk) byInodeNumber(number uint64) (*inode, error) {
	err := d.trackAllFiles()
	for id, n := range d.inodes {
		if id.Number == number && n.belowRoot {
			return n, err
		}
	}
	return nil, err
}

// sync makes all of n durable. If n is a directory, path must lead to it.
func (d *disk) sync(path string, n *inode) (err error) {
	if !n.access.Mode.IsDir() {
		return n.sync(wholeFile)
	}
	n.entries, err = d.filesIn(path)
	return err
}

// syncContents makes the contents of every file durable, but no name.
func (d *disk) syncContents() error {
	return d.walk(func(_ string, n *inode) error {
		if n.access.Mode.IsDir() {
			return nil
		}
		return n.sync(wholeFile)
	})
}

// filesIn returns the regular files that a directory has now.
func (d *disk) filesIn(dir string) (map[string]*inode, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, ignoreGone(err)
	}

	files := map[string]*inode{}
	for _, entry := range entries {
		if !entry.Type().IsRegular() {
			continue
		}
		n, err := d.find(filepath.Join(dir, entry.Name()))
		if err != nil {
			return nil, err
		}
		if n == nil { // it may have been renamed, and then the list lacks its new name
			return d.filesIn(dir)
		}
		files[entry.Name()] = n
	}
	return files, nil
}
