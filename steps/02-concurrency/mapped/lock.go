//go:build unix

package mapped

import (
	"context"
	"fmt"
	"os"
	"syscall"
)

// writerLock lets in one writer at a time. It uses a channel among the goroutines of one
// process, and flock(2) on the file among processes.
//
// Both are needed. A flock belongs to an open file, not to a goroutine: a second goroutine
// that calls flock on the same open file would get the lock too.
//
// When a process dies, however it dies, the kernel drops its lock at once. A lock word in
// the shared memory would have to be freed by another process, which would first have to be
// sure that the holder is dead and not merely slow. An fcntl(2) lock will not do either: it
// belongs to the process, and it is gone as soon as any part of the process opens and
// closes the same file.
//
// A holder that is stopped (SIGSTOP, a debugger, a sleeping laptop) keeps the lock, and all
// writers wait. That is as it should be: nobody knows what the holder will do next, and
// taking its lock away would give the file two writers. In step 03 one process writes for
// all.
type writerLock struct {
	file *os.File
	turn chan struct{} // a mutex for this process's goroutines: full while one of them holds or waits for the flock
	gone chan struct{} // closed when the store is closed
}

func newWriterLock(f *os.File) *writerLock {
	return &writerLock{f, make(chan struct{}, 1), make(chan struct{})}
}

// lock waits for the writers' lock, and returns nil once the caller holds it. If ctx is already done, it fails at once.
func (l *writerLock) lock(ctx context.Context) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	select {
	case l.turn <- struct{}{}:
	case <-ctx.Done():
		return fmt.Errorf("%w: %w", ErrBusy, context.Cause(ctx))
	case <-l.gone:
		return ErrClosed
	}
	err := l.flock(syscall.LOCK_EX | syscall.LOCK_NB)
	if err == syscall.EWOULDBLOCK {
		return l.wait(ctx)
	}
	if err != nil {
		<-l.turn
	}
	return err
}

// wait waits for the flock. It makes the system call in a background goroutine, because a context cannot
// cancel a system call.
//
// If the caller gives up, that goroutine still gets the flock in the end, and the flock must then be released.
// Until then, l.turn (the mutex for this process's writers) stays locked. Otherwise the late release could
// unlock the file while the next writer is using it. So only one such wait is ever in progress per open file.
func (l *writerLock) wait(ctx context.Context) error {
	got := make(chan error, 1)
	go func() { got <- l.flock(syscall.LOCK_EX) }()
	why := ErrClosed
	select {
	case err := <-got:
		if err != nil {
			<-l.turn
		}
		return err
	case <-ctx.Done():
		why = fmt.Errorf("%w: %w", ErrBusy, context.Cause(ctx))
	case <-l.gone:
	}
	go func() {
		<-got
		l.unlock()
	}()
	return why
}

// unlock releases the lock. It ignores any error from flock: if the file has been closed by
// now, closing it has already released the flock.
func (l *writerLock) unlock() {
	_ = l.flock(syscall.LOCK_UN)
	<-l.turn
}

// flock calls flock(2). It keeps the file descriptor in use during the call, so that a concurrent
// Close cannot free the descriptor's number for reuse by another file.
func (l *writerLock) flock(how int) error {
	raw, err := l.file.SyscallConn()
	if err != nil {
		return ErrClosed
	}
	var result error
	err = raw.Control(func(fd uintptr) {
		for {
			if result = syscall.Flock(int(fd), how); result != syscall.EINTR {
				return
			}
		}
	})
	if err != nil {
		return ErrClosed
	}
	return result
}
