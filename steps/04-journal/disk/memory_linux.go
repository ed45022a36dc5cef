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
		return int(s.Bsize) == os.Getpagesize() && nowhere(path)
	}
	return false
}

// nowhere reports whether the upper layer of an overlay cannot say where on the disk its files
// are. Nor can ZFS, but its blocks are larger than a page.
func nowhere(path string) bool {
	f, err := os.OpenFile(path, os.O_RDWR|unix.O_TMPFILE, 0o600) // a file without a name
	if err != nil {
		return false
	}
	defer f.Close()
	ask := [4]uint64{1: math.MaxUint64}                                                         // struct fiemap: the whole file; only count its extents
	_, _, err = unix.Syscall(unix.SYS_IOCTL, f.Fd(), 0xc020660b, uintptr(unsafe.Pointer(&ask))) // FS_IOC_FIEMAP
	return err == unix.EOPNOTSUPP
}

// forget makes Linux drop a file's pages from memory, except for those that it still has to
// write. After a failed write, ext4 remembers where the page belongs on the disk, but not
// that the place is still marked as empty. Writing the same page again would leave that
// mark, and after a power failure the page would read as zeros.
func forget(file uintptr) { unix.Fadvise(int(file), 0, 0, unix.FADV_DONTNEED) }
