package origin

import (
	"os"
	"time"

	"golang.org/x/sys/unix"
)

func identify(path string) (identity, error) {
	var s unix.Statx_t
	if err := unix.Statx(unix.AT_FDCWD, path, 0, unix.STATX_INO|unix.STATX_BTIME|unix.STATX_MTIME, &s); err != nil {
		return identity{}, &os.PathError{Op: "statx", Path: path, Err: err}
	}
	return identity{Inode: s.Ino, Born: nanoseconds(s.Btime), Modified: nanoseconds(s.Mtime)}, nil
}

func nanoseconds(t unix.StatxTimestamp) int64 { return time.Unix(t.Sec, int64(t.Nsec)).UnixNano() }
