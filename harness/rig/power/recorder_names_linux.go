//go:build amd64 || arm64

package power

import (
	"encoding/binary"
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// nameWatcher says in which order names have changed, without holding up the program: see inotify(7). A nil
// nameWatcher sees nothing.
type nameWatcher struct {
	fd      int
	dirs    map[uint32]fileNumber // by watch descriptor
	watched map[fileNumber]bool
}

// newNameWatcher returns a watcher of root. It returns nil if Linux has none to spare, which gives each user only 128.
func newNameWatcher(root *recordedFile) *nameWatcher {
	fd, err := unix.InotifyInit1(unix.IN_NONBLOCK | unix.IN_CLOEXEC)
	if err != nil {
		return nil
	}
	w := &nameWatcher{fd: fd, dirs: map[uint32]fileNumber{}, watched: map[fileNumber]bool{}}
	if w.add(root) != nil {
		unix.Close(fd)
		return nil
	}
	return w
}

// add makes w watch dir, unless it does.
func (w *nameWatcher) add(dir *recordedFile) error {
	if w == nil || w.watched[dir.number] {
		return nil
	}
	watch, err := unix.InotifyAddWatch(w.fd, fmt.Sprint("/proc/self/fd/", dir.openFile.Fd()), unix.IN_CREATE|unix.IN_DELETE|unix.IN_MOVE)
	if err != nil {
		return os.NewSyscallError("inotify_add_watch", err)
	}
	w.dirs[uint32(watch)], w.watched[dir.number] = dir.number, true
	return nil
}

// appendEvents appends what has happened since its last call. A rename is read in two halves, so it may also
// complete one of events.
func (w *nameWatcher) appendEvents(events []nameEvent) []nameEvent {
	if w == nil {
		return events
	}
	var buffer [4096]byte
	for {
		n, err := unix.Read(w.fd, buffer[:])
		if err != nil { // there is no more
			return events
		}
		for rest := buffer[:n]; len(rest) > 0; {
			field := func(i int) uint32 { return binary.NativeEndian.Uint32(rest[4*i:]) } // of struct inotify_event
			watch, mask, cookie, end := field(0), field(1), field(2), unix.SizeofInotifyEvent+field(3)
			name := fileName{w.dirs[watch], unix.ByteSliceToString(rest[unix.SizeofInotifyEvent:end])}
			events, rest = appendEvent(events, name, mask, cookie), rest[end:]
		}
	}
}

func appendEvent(events []nameEvent, name fileName, mask, cookie uint32) []nameEvent {
	switch {
	case mask&(unix.IN_DELETE|unix.IN_MOVED_FROM) != 0:
		return append(events, nameEvent{from: name, move: cookie})
	case mask&(unix.IN_CREATE|unix.IN_MOVED_TO) == 0:
		return events
	}
	for i := len(events) - 1; i >= 0 && cookie != 0; i-- {
		if events[i].move == cookie {
			events[i].to = name
			return events
		}
	}
	return append(events, nameEvent{to: name})
}
