package disk

import (
	"math"
	"os"
	"unsafe"

	"golang.org/x/sys/unix"
)

// inMemory reports whether the directory at path is on an in-memory file system, as /tmp often is.
// There, even synced data is lost in a power failure. An overlay file system counts as in-memory
// if its upper (writable) layer is, as on a system booted from a CD.
func inMemory(path string) bool {
	var s unix.Statfs_t
	if err := unix.Statfs(path, &s); err != nil {
		return false
	}
	switch uint32(s.Type) { // the type of s.Type depends on the processor architecture, so convert it
	case unix.TMPFS_MAGIC, unix.RAMFS_MAGIC:
		return true
	case unix.OVERLAYFS_SUPER_MAGIC:
		return int(s.Bsize) == os.Getpagesize() && lacksExtentMap(path)
	}
	return false
}

// lacksExtentMap reports whether the file system at path lacks the FIEMAP ioctl, which tells where a file's blocks
// are on the disk. An overlay without FIEMAP is probably on tmpfs, but could also be on ZFS. inMemory tells the two
// apart by their block size: on tmpfs a block is one page, and on ZFS it is larger.
func lacksExtentMap(path string) bool {
	f, err := os.OpenFile(path, os.O_RDWR|unix.O_TMPFILE, 0o600) // an unnamed temporary file, to try the ioctl on
	if err != nil {
		return false
	}
	defer f.Close()
	ask := [4]uint64{1: math.MaxUint64}                                                         // struct fiemap: the whole file; only count its extents
	_, _, err = unix.Syscall(unix.SYS_IOCTL, f.Fd(), 0xc020660b, uintptr(unsafe.Pointer(&ask))) // FS_IOC_FIEMAP
	return err == unix.EOPNOTSUPP
}

// dropCachedPages makes Linux drop a file's clean pages from the page cache.
//
// Rewrite needs this on ext4. After a failed write, ext4 still flags the disk block as unwritten, although the
// cached page is already mapped to that block. Writing the same cached page again would not clear the flag. After
// a power failure, the block would then read as zeros.
func dropCachedPages(file uintptr) { unix.Fadvise(int(file), 0, 0, unix.FADV_DONTNEED) }
