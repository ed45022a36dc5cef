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

// permissions is who owns a file, and who may use it.
type permissions struct {
	Mode        fs.FileMode
	User, Group int
}

func permissionsOf(info fs.FileInfo) permissions {
	stat := info.Sys().(*syscall.Stat_t)
	return permissions{info.Mode(), int(stat.Uid), int(stat.Gid)}
}

// inode is a file or a directory that the disk tracks.
type inode struct {
	// openFile keeps its number from being used again, and its contents within reach. It is nil if an
	// earlier run of the program has removed the file.
	openFile  *os.File
	access    permissions
	belowRoot bool // whether it has been seen below the disk's root

	contents contents          // a file's, as of its last sync
	entries  map[string]*inode // a directory's files, as of its last sync

	synced             bool               // whether it has ever been synced
	detector           truncationDetector // set at the last sync that left it any contents
	wasEmpty           bool               // whether an earlier run emptied it after its last sync
	syncedInEarlierRun bool               // whether its last sync came before this run
}

// isTruncated reports whether the file's durable contents have been cut off since its last sync.
func (n *inode) isTruncated() bool { return n.wasEmpty || n.detector.truncated() }

// sync makes the size of a file durable, and the pages that s touches.
func (n *inode) sync(s byteRange) error {
	if n.isTruncated() {
		n.detector.remove()
		n.detector, n.wasEmpty, n.contents = nil, false, contents{}
	}
	n.synced, n.syncedInEarlierRun = true, false
	if err := n.contents.update(n.openFile, s); err != nil {
		return err
	}
	return n.armDetector()
}

func (n *inode) armDetector() (err error) {
	if n.detector == nil && n.contents.Size > 0 {
		n.detector, err = newTruncationDetector(n.openFile)
	}
	return err
}

// hasName reports whether any directory has the file now.
func (n *inode) hasName() bool {
	info, err := n.openFile.Stat()
	return err == nil && info.Sys().(*syscall.Stat_t).Nlink > 0
}

// currentPermissions is n.permissions with the program's changes since the disk first saw n.
func (n *inode) currentPermissions() permissions {
	if info, err := n.openFile.Stat(); err == nil {
		return permissionsOf(info)
	}
	return n.access
}
