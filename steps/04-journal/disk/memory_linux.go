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
	switch uint32(s.Type) { // convert, because the type of s.Type differs between processors
	case unix.TMPFS_MAGIC, unix.RAMFS_MAGIC:
		return true
	case unix.OVERLAYFS_SUPER_MAGIC:
		return int(s.Bsize) == os.Getpagesize() && lacksExtentMap(path)
	}
	return false
}

// lacksExtentMap reports whether the file system at path cannot say where a file's blocks are on the disk (the FIEMAP
// ioctl). That suggests an overlay on tmpfs. ZFS lacks FIEMAP too, so inMemory also checks for ZFS's larger blocks.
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

// dropCachedPages makes Linux drop a file's clean pages from the page cache. Rewrite needs that on
// ext4. After a failed write, a cached page is still mapped to its disk block, but that block is still
// flagged as unwritten. Writing the same page again would not clear the flag, and after a power failure the
// block would read as zeros.
func dropCachedPages(file uintptr) { unix.Fadvise(int(file), 0, 0, unix.FADV_DONTNEED) }
