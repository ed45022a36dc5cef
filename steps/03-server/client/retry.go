package client

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"
)

// retry calls the function try, and calls it again after each retryable error (an error of the type "again"). It
// gives up when the attempts or the time run out. It pauses between tries with exponential backoff and jitter, so
// that clients that fail together do not all come back at the same instant.
func (c *Client) retry(ctx context.Context, try func(context.Context) error) error {
	ctx, cancel := withDeadline(ctx, allTries, c.config.Timeout)
	defer cancel()
	pause := c.config.Backoff
	for n := 1; ; n++ {
		err := c.once(ctx, try)
		a, ok := err.(again)
		switch {
		case !ok:
			return err
		case n == c.config.Attempts || ctx.Err() != nil:
			return c.givenUp(ctx, a.err, n)
		case a.now:
			continue
		}
		wait := max(rand.N(pause)+1, min(a.after, longestWish))
		pause = min(2*pause, c.config.MaxBackoff)
		if !sleep(ctx, wait) {
			return c.givenUp(ctx, a.err, n)
		}
	}
}

// longestWish is the longest pause that the client accepts from a server's Retry-After header.
const longestWish = 2 * time.Second

// again is a retryable error: it wraps the error of one try, and tells Client.retry to make another.
type again struct {
	err   error
	after time.Duration // the pause that the server asked for in Retry-After; 0 if none
	now   bool          // retry without a pause
}

func (a again) Error() string { return a.err.Error() }
func (a again) Unwrap() error { return a.err }

// givenUp returns the error for a request whose last try has failed. It appends the text from Config.Advice, unless
// the caller cancelled the request.
func (c *Client) givenUp(ctx context.Context, err error, tries int) error {
	err = fmt.Errorf("%w (tries: %d)", err, tries)
	if errors.Is(ctx.Err(), context.Canceled) {
		return err
	}
	if advice := c.config.Advice(); advice != "" {
		err = fmt.Errorf("%w; %s", err, advice)
	}
	return err
}

func (c *Client) once(all context.Context, try func(context.Context) error) error {
	ctx, cancel := withDeadline(all, oneTry, c.config.TryTimeout)
	defer cancel()
	err := try(ctx)
	if ctx.Err() != nil && all.Err() == nil {
		c.Close() // the try timed out, so close the idle connections, which may be dead too
	}
	return err
}

// sleep waits for d. It returns false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
		return false
	}
}
