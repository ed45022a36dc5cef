package main

import (
	"context"
	"errors"
	"io"
	"strings"

	"zeyrho/harness/history"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/01-map/store"
)

// runModel asks step 01 for everything that it can do, from one goroutine.
func runModel(c config, out io.Writer) error {
	rec := history.NewRecorder(c.header("model", "01"))
	rec.Phase("warm-up")
	s := store.Open()
	u := newUser(c, 1, record(local(s, 0), rec.Client()))
	u.odd = true
	err := model(c, s, u)
	return errors.Join(err, history.Write(out, rec.History()))
}

func model(c config, s kv.Store, u *user) (err error) {
	defer witness(&err)
	ctx := context.Background()
	var kept []func() // each looks at a slice that the store has handed out
	for range c.ops {
		if err := u.ask(u.next()); err != nil {
			return refusal(err)
		}
		for _, asItWas := range kept {
			asItWas()
		}
		key := userKeys[u.rnd.IntN(len(userKeys))]
		it, err := s.Get(ctx, key)
		need(err == nil, "get %q: %v", key, err)
		need(it.Exists() == (it.Value != nil), "get %q: Exists says %v, but the version is %d and the value is %#v. A key that exists has a value that is not nil, even if it is empty; an absent key has nil", key, it.Exists(), it.Version, it.Value)
		was := string(it.Value)
		kept = append(kept, func() {
			need(string(it.Value) == was, "the store changed a value of %q that it had handed out: it was %q and is now %q", key, was, it.Value)
		})
		kept = kept[max(0, len(kept)-20):]
	}
	refused(ctx, s)
	return nil
}

// witness is deferred: a store that panics has broken a promise, and so has one of which
// need says so.
func witness(err *error) {
	switch p := recover().(type) {
	case nil:
	case violation:
		*err = p
	default:
		*err = violated("panic: %v", p)
	}
}

// refused asks for what a store must refuse.
func refused(ctx context.Context, s kv.Store) {
	for _, key := range []string{"", strings.Repeat("k", kv.MaxKey+1), "\xff"} {
		_, get := s.Get(ctx, key)
		_, put := s.Do(ctx, kv.Put(key, nil))
		_, del := s.Do(ctx, kv.Delete(key))
		for what, err := range map[string]error{"get": get, "put": put, "delete": del} {
			need(errors.Is(err, kv.ErrInvalid), "%s of an impossible key (%d bytes) was not refused: %v", what, len(key), err)
		}
	}
	_, huge := s.Do(ctx, kv.Put("huge", make([]byte, kv.MaxValue+1)))
	_, none := s.Do(ctx, kv.Command{Key: "none"})
	_, less := s.Scan(ctx, kv.Range{Limit: -1})
	for what, err := range map[string]error{"a value of too many bytes": huge, "a command without an op": none, "a negative limit": less} {
		need(errors.Is(err, kv.ErrInvalid), "%s was not refused: %v", what, err)
	}
}
