package partition

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
)

// When a request fails while it is blocked by a lock, its error names the transaction that holds the lock: see
// envelope.WaitingHeader. But if the request's outcome is unknown, package coordinator replaces that error with one of
// its own, and the lock's description would be lost. So the description is also stored in the context, under waitingKey.

type waitingKey struct{}

// explainBlocked calls the function coordinate. If that call fails after one of its requests was blocked by a lock,
// explainBlocked adds a description of the lock to the error.
func explainBlocked[T any](ctx context.Context, coordinate func(context.Context) (T, error)) (T, error) {
	waiting := new(atomic.Value)
	result, err := coordinate(context.WithValue(ctx, waitingKey{}, waiting))
	why, _ := waiting.Load().(string)
	return result, withWaiting(ctx, err, why)
}

// withWaiting appends the description of a blocking lock (the parameter why) to err, unless err already contains
// it. It also passes the description to an enclosing call of explainBlocked, if there is one.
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
