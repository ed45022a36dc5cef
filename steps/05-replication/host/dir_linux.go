package host

import "golang.org/x/sys/unix"

// availableBytes returns the free space on a volume: the number of available blocks times the block size. On Linux,
// the block size is Frsize. Bsize is only the preferred I/O size, which may be far larger in a shared folder.
func availableBytes(s *unix.Statfs_t) uint64 { return s.Bavail * uint64(s.Frsize) }
