package host

import "golang.org/x/sys/unix"

// availableBytes returns the free space on a volume. Linux counts blocks in Frsize. Bsize is only the
// preferred size of a transfer, which may be far larger in a shared folder.
func availableBytes(s *unix.Statfs_t) uint64 { return s.Bavail * uint64(s.Frsize) }
