// Package poll waits for a condition that no process announces.
package poll

import (
	"context"
	"time"
)

// Until reports whether a condition came to hold before limit had passed or ctx had ended. It checks at
// least once, and often if checking is cheap, for tests in which a moment counts.
func Until(ctx context.Context, limit time.Duration, holds func() bool) bool {
	began := time.Now()
	for {
		checked := time.Now()
		if holds() {
			return true
		}
		if ctx.Err() != nil || time.Since(began) > limit {
			return false
		}
		Sleep(ctx, min(2*time.Millisecond+50*time.Since(checked), 20*time.Millisecond))
	}
}

// Sleep sleeps for d, or until ctx ends. It reports whether all of d has passed.
func Sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
