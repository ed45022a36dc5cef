package judge

import (
	"context"
	"errors"
	"fmt"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
)

// adaptedStore is step 03's client on top of a protocolAdapter. The adapter steers that client with answers
// that it makes up, and no error may quote those as the store's.
type adaptedStore struct {
	*client.Client
	adapter *protocolAdapter
}

// Get implements kv.Store.
func (s adaptedStore) Get(ctx context.Context, key string) (kv.Item, error) {
	item, err := s.Client.Get(ctx, key)
	return item, s.correct("get", key, err)
}

// Do implements kv.Store.
func (s adaptedStore) Do(ctx context.Context, c kv.Command) (kv.Result, error) {
	result, err := s.Client.Do(ctx, c)
	return result, s.correct("write", c.Key, err)
}

// Scan implements kv.Store.
func (s adaptedStore) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	page, err := s.Client.Scan(ctx, r)
	return page, s.correct("scan", r.Prefix, err)
}

// correct returns err or, if the last answer was made up, an error with the same outcome that says what happened.
func (s adaptedStore) correct(verb, key string, err error) error {
	actual := s.adapter.actual
	s.adapter.actual = nil
	switch {
	case err == nil || actual == nil:
		return err
	case errors.Is(err, kv.ErrUnknown):
		return fmt.Errorf("%s %q: %w: %w", verb, key, kv.ErrUnknown, actual)
	}
	return fmt.Errorf("%s %q: %w", verb, key, actual)
}
