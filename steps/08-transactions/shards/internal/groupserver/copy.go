//go:build !js

package groupserver

import (
	"context"
	"fmt"
	"sync"
	"time"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
)

// maxCopy is the longest time that the phase copy may take. The largest needs 11 s at 128 KiB/s.
const maxCopy = time.Minute

// copier runs the phase copy, which fetches up to 1.4 MB from the source. On a slow link that
// takes longer than the mover waits for an answer. If the copy ended with its request, every retry
// would start from zero, and the keys would stay frozen. So the copy goes on by itself, and a retry
// waits for the copy that is in progress.
type copier struct {
	mu      sync.Mutex
	running *runningCopy // nil if there is none
}

// runningCopy is a copy that has begun. Its result may be read once done is closed.
type runningCopy struct {
	move    int
	done    chan struct{}
	version kv.Version
	err     error
}

// await returns the result of the copy of a move. Unless that is in progress, it begins it with run.
func (c *copier) await(ctx context.Context, move int, run func(context.Context) (kv.Version, error)) (kv.Version, error) {
	for {
		running := c.begin(move, run)
		select {
		case <-running.done:
		case <-ctx.Done():
			return 0, fmt.Errorf("%w: the keys of move %d are still being copied", session.ErrInProgress, running.move)
		}
		if running.move == move {
			return running.version, running.err
		}
	}
}

// begin returns the copy that is in progress, which may belong to another move. If there is none, it
// starts run.
func (c *copier) begin(move int, run func(context.Context) (kv.Version, error)) *runningCopy {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.running != nil {
		return c.running
	}

	running := &runningCopy{move: move, done: make(chan struct{})}
	c.running = running
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), maxCopy)
		defer cancel()
		running.version, running.err = run(ctx)

		c.mu.Lock()
		defer c.mu.Unlock()
		c.running = nil
		close(running.done)
	}()
	return running
}
