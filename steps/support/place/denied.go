//go:build unix

package place

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
)

// Explain adds the cause and the fix to a permission error. It handles a file that is read-only, and a file that
// belongs to another user, for example because the program was once run with sudo. Any other error is returned as
// it is. The parameter data is the path of the store's file or directory.
func Explain(err error, data string) error {
	if errors.Is(err, syscall.EROFS) {
		return fmt.Errorf("%w: the store must write to its files, so copy them to a file system that is not read-only", err)
	}
	failed, ok := errors.AsType[*fs.PathError](err)
	if !ok || !errors.Is(err, fs.ErrPermission) {
		return err
	}
	path, owner := nearest(failed.Path)
	me := os.Geteuid()
	if owner == me {
		return fmt.Errorf("%w: %s is read-only, and the store must write to it. If it is your only backup, copy it first. Then type: chmod -R u+rwX %s",
			err, path, quote(fixable(path, data)))
	}
	cause := fmt.Errorf("%w: %s belongs to %s, and you are %s", err, path, userName(owner), userName(me))

	// Suggest chown only for a path in the user's own directory, never for a system directory such as /var/lib.
	if !isOwn(filepath.Dir(path)) {
		return fmt.Errorf("%w; run as its owner, or choose a place that you can write to", cause)
	}
	return fmt.Errorf("%w; to take it back, type: sudo chown -R %d %s", cause, me, quote(fixable(path, data)))
}

// fixable returns the path to name in a suggested chmod or chown command. The parameter data is the store's
// directory. If the given path is inside that directory, fixable returns the directory, so that one command fixes
// all the store's files. Otherwise it returns the path unchanged.
func fixable(path, data string) string {
	if data, _ := filepath.Abs(data); strings.HasPrefix(path, data+"/") {
		return data
	}
	return path
}

// quote quotes a path for a shell.
func quote(path string) string { return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'" }

// nearest returns path and its owner. If path is missing or hidden from this user, it returns the
// nearest parent directory that this user can see, and that directory's owner.
func nearest(path string) (found string, owner int) {
	path, _ = filepath.Abs(path)
	for ; path != filepath.Dir(path); path = filepath.Dir(path) {
		if info, err := os.Stat(path); err == nil {
			return path, int(stat(info).Uid)
		}
	}
	return "/", 0
}

func userName(uid int) string {
	if uid == 0 {
		return "root"
	}
	return fmt.Sprint("uid ", uid)
}
