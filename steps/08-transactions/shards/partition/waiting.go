package partition

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
)

// A request that fails while it waits for a lock says whose lock that is: see envelope.WaitingHeader.
// A coordinator replaces such an error by one of its own, which leaves no outcome in doubt. So the
// reason also travels in the context.

type waitingKey struct{}

// explained calls coordinate, and adds the blocking lock, if there was one, to its error.
func explained[T any](ctx context.Context, coordinate func(context.Context) (T, error)) (T, error) {
	waiting := new(atomic.Value)
	result, err := coordinate(context.WithValue(ctx, waitingKey{}, waiting))
	why, _ := waiting.Load().(string)
	return result, withWaiting(ctx, err, why)
}

// withWaiting adds why to err, unless it says that already, and reports it to a surrounding call of explained.
func withWaiting(ctx context.Context, err error, why string) error {
	if err == nil || why == "" {
		return err
	}
	if waiting, ok := ctx.Value(waitingKey{}).(*atomic.Value); ok {
		waiting.Store(why)
	}
	if strings.Contains(err.Error(), why) {
		return err
	}
	return fmt.Errorf("%w; %s", err, why)
}
