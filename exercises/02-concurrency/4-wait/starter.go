//go:build starter

package mapped

import (
	"context"
	"fmt"
	"syscall"
	"time"
)

// wait waits for the flock until the caller gives up.
//
// EXERCISE 2.4: the starter assumes that a holder is dead if it does not move for a
// hundredth of a second.
func (l *writerLock) wait(ctx context.Context) error {
	for end := time.Now().Add(10 * time.Millisecond); time.Now().Before(end); time.Sleep(time.Millisecond) {
		if l.flock(syscall.LOCK_EX|syscall.LOCK_NB) == nil {
			return nil
		}
		if ctx.Err() != nil {
			<-l.turn
			return fmt.Errorf("%w: %w", ErrBusy, context.Cause(ctx))
		}
	}
	return nil
}
