package power

import (
	"io/fs"
	"os"
	"syscall"
)

// fileID names a file or a directory, whatever it is called.
type fileID struct{ Device, Number uint64 }

func fileIDOf(info fs.FileInfo) fileID {
	stat := info.Sys().(*syscall.Stat_t)
	return fileID{uint64(stat.Dev), stat.Ino}
}

// access is who owns a file, and who may use it.
type access struct {
	Mode        fs.FileMode
	User, Group int
}

func accessOf(info fs.FileInfo) access {
	stat := info.Sys().(*syscall.Stat_t)
	return access{info.Mode(), int(stat.Uid), int(stat.Gid)}
}

// inode is a file or a directory that the disk tracks.
type inode struct {
	// open keeps its number from being used again, and its contents within reach. It is nil if an
	// earlier run of the program has removed the file.
	open   *os.File
	access access
	inside bool // whether it has been seen below the disk's root

	contents contents          // a file's, as of its last sync
	entries  map[string]*inode // a directory's files, as of its last sync

	synced             bool               // whether it has ever been synced
	detector           truncationDetector // set at the last sync that left it any contents
	wasEmpty           bool               // whether an earlier run emptied it after its last sync
	syncedInEarlierRun bool               // whether its last sync came before this run
}

// emptied reports whether the file's durable contents have been cut off since its last sync.
func (n *inode) emptied() bool { return n.wasEmpty || n.detector.truncated() }

// sync makes the size of a file durable, and the pages that s touches.
func (n *inode) sync(s span) error {
	if n.emptied() {
		n.detector.remove()
		n.detector, n.wasEmpty, n.contents = nil, false, contents{}
	}
	n.synced, n.syncedInEarlierRun = true, false
	if err := n.contents.update(n.open, s); err != nil {
		return err
	}
	return n.armDetector()
}

func (n *inode) armDetector() (err error) {
	if n.detector == nil && n.contents.Size > 0 {
		n.detector, err = newTruncationDetector(n.open)
	}
	return err
}

// hasName reports whether any directory has the file now.
func (n *inode) hasName() bool {
	info, err := n.open.Stat()
	return err == nil && info.Sys().(*syscall.Stat_t).Nlink > 0
}

// currentAccess is n.access with the program's changes since the disk first saw n.
func (n *inode) currentAccess() access {
	if info, err := n.open.Stat(); err == nil {
		return accessOf(info)
	}
	return n.access
}
