package host

import "golang.org/x/sys/unix"

// availableBytes returns the free space on a volume. It multiplies by Frsize, the block size on Linux. Bsize is only the
// preferred I/O size, which may be far larger in a shared folder.
func availableBytes(s *unix.Statfs_t) uint64 { return s.Bavail * uint64(s.Frsize) }
