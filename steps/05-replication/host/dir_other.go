//go:build !linux

package host

import "golang.org/x/sys/unix"

// availableBytes returns the free space on a volume.
func availableBytes(s *unix.Statfs_t) uint64 { return s.Bavail * uint64(s.Bsize) }
