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
	listener, err := installFilter(s.reach())
	if err != nil {
		return err
	}

	// From Linux 6.6 on, the caller can hand its processor straight to us, and we hand it back.
	_ = unix.IoctlSetInt(listener, unix.SECCOMP_IOCTL_NOTIF_SET_FLAGS, unix.SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP)
	go s.listen(listener, uint32(unix.Gettid()))
	return nil
}

// reach returns which calls s needs to hear of.
func (s *Supply) reach() reach {
	switch {
	case s.recorder != nil && s.recorder.watcher == nil:
		return allNames
	case s.recorder != nil:
		return allContents
	case s.watchWrites:
		return allWrites
	}
	return syncsOnly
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
			_ = resume(listener, c)
			continue
		}
		if name, refused := refusedCalls[c.number]; refused && c.arch == arch {
			s.noteRefused(name)
			_ = finish(listener, c, unix.ENOSYS) // it fails if the caller has been killed
			continue
		}
		how, err := s.inspectCall(c, func(how response) { release(listener, c, how) })
		// A call with nonsense for arguments does nothing, and a caller that has died refuses every look.
		if errors.Is(err, os.ErrPermission) && isWaiting(listener, c) {
			s.noteError(fmt.Errorf("the harness may not look at which files the program uses: %w", err))
		}
		release(listener, c, how)
	}
}

// release lets a call go on, unless it is held. That fails only if the caller has been killed.
func release(listener int, c call, how response) {
	switch how {
	case carriedOut:
		_ = resume(listener, c)
	case emulated:
		_ = finish(listener, c, 0)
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

// kernelResponse is struct seccomp_notif_resp.
type kernelResponse struct {
	id    uint64
	_     int64
	errno int32
	flags uint32
}

// resume lets the kernel carry out a call.
func resume(listener int, c call) error {
	return respond(listener, kernelResponse{id: c.id, flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE})
}

// finish makes a call return without being carried out. An errno of 0 means success.
func finish(listener int, c call, errno unix.Errno) error {
	return respond(listener, kernelResponse{id: c.id, errno: -int32(errno)})
}

func respond(listener int, r kernelResponse) error {
	_, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(listener), unix.SECCOMP_IOCTL_NOTIF_SEND, uintptr(unsafe.Pointer(&r)))
	if errno != 0 {
		return os.NewSyscallError("ioctl", errno)
	}
	return nil
}
