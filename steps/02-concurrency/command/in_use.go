package command

import (
	"io"
	"os"
	"syscall"
)

// markInUse keeps "make fresh-2" from deleting the store at path until the result is closed.
//
// The file's own lock cannot do that, since a process holds it only while it writes. So all shells
// share a lock on a second, empty file.
func markInUse(path string) (io.Closer, error) {
	f, err := os.OpenFile(path+".lock", os.O_RDONLY|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	for {
		err = syscall.Flock(int(f.Fd()), syscall.LOCK_SH)
		if err != syscall.EINTR {
			break
		}
	}
	if err != nil {
		f.Close()
		return nil, err
	}
	return f, nil
}
