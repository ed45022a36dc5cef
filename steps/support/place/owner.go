//go:build unix

package place

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// Anybody can create a name in /tmp. If Mallory creates /tmp/zeyrho-alice before Alice does, Mallory can
// replace Alice's files there with her own, and so read whatever Alice then writes to them.
//
// So the owner is checked only inside a shared directory such as /tmp. Elsewhere it is normal for a file to belong
// to another user: root can work in a user's directory, and a container's volume belongs to whoever made it.

// CheckOwner returns an error if another user could tamper with path. It checks the path itself, and every
// directory and link that leads to it. The check fails if any of them is in a shared directory such as /tmp and
// belongs to another user.
//
// If the path does not exist yet, another user could still create it first. So check again after creating it.
func CheckOwner(path string) error {
	path, err := filepath.Abs(path)
	if err != nil {
		return err
	}
	for ; path != filepath.Dir(path); path = filepath.Dir(path) {
		if err := checkName(path); err != nil {
			return err
		}
	}
	return nil
}

// checkName checks only the last element of path. It returns an error if that file is in a shared directory and
// belongs to another user. If the file is a symbolic link, its target is checked too.
func checkName(path string) error {
	info, err := os.Lstat(path)
	if err != nil {
		return nil // the path is missing or inaccessible; whoever opens it later will create it or report the error
	}
	above, err := os.Stat(filepath.Dir(path))
	if err != nil {
		return err
	}

	owner := int(stat(info).Uid)
	isStranger := owner != os.Geteuid() && owner != 0
	isVolume := info.IsDir() && stat(info).Dev != stat(above).Dev
	if isStranger && isShared(above) && !isVolume {
		return fmt.Errorf("%s belongs to another user (uid %d), who could read or replace your data: choose another place, or take it over with chown", path, owner)
	}

	if info.Mode()&fs.ModeSymlink == 0 {
		return nil
	}
	target, err := filepath.EvalSymlinks(path)
	if err != nil {
		return err
	}
	return CheckOwner(target)
}

// isShared reports whether dir is meant for all users: it has the mode of /tmp, or is the temporary directory.
func isShared(dir fs.FileInfo) bool {
	const likeTmp = fs.ModeSticky | 0o002
	if dir.Mode()&likeTmp == likeTmp {
		return true
	}
	temporary, err := os.Stat(os.TempDir())
	return err == nil && os.SameFile(dir, temporary)
}

// isOwn reports whether path exists and belongs to this user.
func isOwn(path string) bool {
	info, err := os.Lstat(path)
	return err == nil && int(stat(info).Uid) == os.Geteuid()
}

func stat(info fs.FileInfo) *syscall.Stat_t { return info.Sys().(*syscall.Stat_t) }
