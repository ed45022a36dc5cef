package disk

import (
	"math"
	"os"
	"unsafe"

	"golang.org/x/sys/unix"
)

// inMemory reports whether a directory is in memory, as /tmp often is. No sync helps there.
// The same goes for an overlay whose upper layer is in memory, as on a system booted from a
// CD.
func inMemory(path string) bool {
	var s unix.Statfs_t
	if err := unix.Statfs(path, &s); err != nil {
		return false
	}
	switch uint32(s.Type) { // the field is signed, and its size depends on the processor
	case unix.TMPFS_MAGIC, unix.RAMFS_MAGIC:
		return true
	case unix.OVERLAYFS_SUPER_MAGIC:
		return int(s.Bsize) == os.Getpagesize() && lacksExtentMap(path)
	}
	return false
}

// lacksExtentMap reports whether the file system at path refuses the FIEMAP ioctl, which asks where a file's blocks
// are on the disk. An overlay on tmpfs refuses it. So does ZFS, which inMemory rules out by its larger block size.
func lacksExtentMap(path string) bool {
	f, err := os.OpenFile(path, os.O_RDWR|unix.O_TMPFILE, 0o600) // a file without a name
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
