package real

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// tryLock opens the file at path and takes its flock. If somebody else holds that, the error is EWOULDBLOCK.
func tryLock(path string, openFlags int) (unlock func(), err error) {
	f, err := os.OpenFile(path, openFlags, 0o644)
	if err != nil {
		return nil, err
	}
	for {
		switch err := unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB); err {
		case nil:
			return func() { f.Close() }, nil
		case unix.EINTR: // a signal has interrupted it
		default:
			f.Close()
			return nil, err
		}
	}
}

// StopHolding stops the process at the worst moment: while it holds the flock on the file at path.
// It stops the process and checks who has the lock. If the process does not, StopHolding resumes it
// and tries again. The caller must keep the process busy with writes.
//
// It returns true with the process stopped or, once tries are used up, false with the process
// running.
func (p *Process) StopHolding(ctx context.Context, path string, tries int) (bool, error) {
	for try := range tries {
		if err := p.Stop(); err != nil {
			return false, err
		}
		holds, err := p.holds(ctx, path)
		if holds && !p.Ended() {
			return true, nil
		}
		if err := cmp.Or(err, p.Continue()); err != nil {
			return false, fmt.Errorf("stop %s while it holds %s: %w", p.Name, path, err)
		}
		time.Sleep(time.Duration(try%16) * 50 * time.Microsecond) // vary the wait, to stay out of step with the process
	}
	return false, nil
}

// holds reports whether the process, which is stopped, holds the flock. If the system does not say
// who owns a lock, holds keeps checking for a while: a lock held by a running process comes free
// sooner or later. If the lock is free, holds takes it for an instant.
func (p *Process) holds(ctx context.Context, path string) (bool, error) {
	const looks = 100
	for range looks {
		unlock, err := tryLock(path, os.O_RDONLY)
		if err == nil {
			unlock()
		}
		if !errors.Is(err, unix.EWOULDBLOCK) {
			return false, err
		}
		if mine, known := lockedBy(p.Pid(), path); known {
			return mine, nil
		}
		time.Sleep(time.Millisecond)
		if ctx.Err() != nil {
			return false, context.Cause(ctx)
		}
	}
	return true, nil
}
