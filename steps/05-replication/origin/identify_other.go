//go:build !linux

package origin

import (
	"os"
	"syscall"
)

// identify needs no time of birth on macOS, whose file system never reuses an inode number.
func identify(path string) (identity, error) {
	info, err := os.Stat(path)
	if err != nil {
		return identity{}, err
	}
	return identity{Inode: info.Sys().(*syscall.Stat_t).Ino, Modified: info.ModTime().UnixNano()}, nil
}
