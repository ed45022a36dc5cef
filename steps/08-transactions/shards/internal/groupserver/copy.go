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

// maxCopy is the timeout for the copy phase of a move. The largest move needs 11 s on a slow link of 128 KiB/s.
const maxCopy = time.Minute

// copier runs the copy phase of a move, which fetches up to 1.4 MB from the source group. On a slow link, that takes
// longer than the timeout of the client's request. If the copy were cancelled with its request, every retry
// would start from zero, and the keys would stay frozen. So the copy runs in its own goroutine, and a retry
// waits for the copy that is in progress.
type copier struct {
	mu      sync.Mutex
	running *runningCopy // the copy that is in progress; nil if there is none
}

// runningCopy is one run of a move's copy phase. Its version and err may be read once the channel done is closed.
type runningCopy struct {
	move    int
	done    chan struct{}
	version kv.Version
	err     error
}

// await waits for the copy phase of a move, and returns its result. If the copy is not yet in progress, await starts
// it by calling the function run. Only one copy runs at a time, so await may first have to wait for another move's copy.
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

// begin returns the copy that is in progress, even if that copy belongs to another move. If no copy is in progress,
// begin starts one by calling the function run in a new goroutine.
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
