//go:build amd64 || arm64

package power

import (
	"errors"
	"fmt"
	"io"
	"os"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Watch makes s watch every process that the calling thread starts from now on. The caller must have
// locked its goroutine to that thread, and must never unlock it. It should do nothing else there, because
// the calls of that thread are reported too.
func (s *Supply) Watch() error {
	listener, err := installFilter(s.watchWrites, s.recorder != nil)
	if err != nil {
		return err
	}

	go s.listen(listener, uint32(unix.Gettid()))
	return nil
}

// listen handles one call after another, until nobody is left who could make one. The calls of
// starter, our own thread, pass unseen: it may hold a lock of this process that a look would need.
func (s *Supply) listen(listener int, starter uint32) {
	defer unix.Close(listener)
	for {
		c, err := receiveCall(listener)
		if errors.Is(err, io.EOF) {
			return
		}
		if err != nil {
			s.noteError(err)
			return
		}

		if c.thread == starter {
			_ = respond(listener, c, 0)
			continue
		}
		if name, refused := refusedCalls[c.number]; refused && c.arch == arch {
			s.noteRefused(name)
			_ = respond(listener, c, unix.ENOSYS) // it fails if the caller has been killed
			continue
		}
		var held bool
		if s.recorder != nil {
			held, err = s.recordCall(c, func() { _ = respond(listener, c, 0) })
		} else {
			held, err = s.inspectCall(c)
		}
		// A call with nonsense for arguments does nothing, and a caller that has died refuses every look.
		if errors.Is(err, os.ErrPermission) && isWaiting(listener, c) {
			s.noteError(fmt.Errorf("the harness may not look at which files the program uses: %w", err))
		}
		if !held {
			_ = respond(listener, c, 0)
		}
	}
}

// call is a system call that waits to be resumed: struct seccomp_notif.
type call struct {
	id     uint64
	thread uint32
	_      uint32
	number int32
	arch   uint32
	_      uint64
	args   [6]uint64
}

// receiveCall waits for the next call. It returns io.EOF if every thread with the filter has ended.
func receiveCall(listener int) (call, error) {
	for {
		ready := []unix.PollFd{{Fd: int32(listener), Events: unix.POLLIN}}
		_, err := unix.Poll(ready, -1)
		switch {
		case errors.Is(err, unix.EINTR):
			continue
		case err != nil:
			return call{}, os.NewSyscallError("poll", err)
		case ready[0].Revents&unix.POLLHUP != 0:
			return call{}, io.EOF
		}

		var c call
		_, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(listener), unix.SECCOMP_IOCTL_NOTIF_RECV, uintptr(unsafe.Pointer(&c)))
		switch errno {
		case 0:
			return c, nil
		case unix.EINTR, unix.ENOENT: // we were interrupted, or the caller was
		default:
			return c, os.NewSyscallError("ioctl", errno)
		}
	}
}

// isWaiting reports whether the caller is still there.
func isWaiting(listener int, c call) bool {
	_, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(listener), unix.SECCOMP_IOCTL_NOTIF_ID_VALID, uintptr(unsafe.Pointer(&c.id)))
	return errno != unix.ENOENT
}

// respond makes a call fail with refusal. If that is 0, it lets the kernel carry out the call.
func respond(listener int, c call, refusal unix.Errno) error {
	response := struct { // struct seccomp_notif_resp
		id    uint64
		_     int64
		errno int32
		flags uint32
	}{id: c.id, errno: -int32(refusal)}
	if refusal == 0 {
		response.flags = unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE
	}

	_, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(listener), unix.SECCOMP_IOCTL_NOTIF_SEND, uintptr(unsafe.Pointer(&response)))
	if errno != 0 {
		return os.NewSyscallError("ioctl", errno)
	}
	return nil
}
