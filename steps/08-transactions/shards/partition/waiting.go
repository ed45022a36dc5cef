package partition

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
)

// When a request fails while it is blocked by a lock, its error names the transaction that holds the lock: see
// envelope.WaitingHeader. But if the request's outcome is unknown, package coordinator discards that error and returns
// a new one. So that the user still learns about the lock, its description is also saved in the context, under waitingKey.

type waitingKey struct{}

// explainBlocked calls the function coordinate. If that call fails after one of its requests was blocked by a lock,
// explainBlocked adds a description of the lock to the error.
func explainBlocked[T any](ctx context.Context, coordinate func(context.Context) (T, error)) (T, error) {
	waiting := new(atomic.Value)
	result, err := coordinate(context.WithValue(ctx, waitingKey{}, waiting))
	why, _ := waiting.Load().(string)
	return result, withWaiting(ctx, err, why)
}

// withWaiting returns err with the last argument appended. That argument describes the lock that blocked the request,
// and is not appended twice. If ctx comes from explainBlocked, withWaiting also saves the description there.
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
