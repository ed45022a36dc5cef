package session

import (
	"context"
	"fmt"
	"sync"

	"zeyrho/steps/01-map/kv"
)

// Store is a kv.Store that applies a numbered command once, however often it arrives. It is
// safe for any number of goroutines. Reads, and commands without an identity, go straight
// to the inner store.
//
// Invariants:
//   - The table is touched only under mu, and mu is never held while the inner store works.
//     So a slow command holds up only its own session.
//   - A session has at most one command under way. Its other commands wait, then look at
//     the table again.
//   - A command is removed from busy only after its outcome is in the table.
type Store struct {
	kv.Store
	mu    sync.Mutex
	table *Table
	count uint64 // how many sessions have been opened
	busy  map[ID]*flight
}

// flight is a command that the inner store is working on.
type flight struct {
	id     Identity
	landed chan struct{} // closed when its outcome is in the table
}

// NewStore puts table in front of inner and takes ownership of both. A command that reaches
// inner by any other route is not remembered.
func NewStore(inner kv.Store, table *Table) *Store {
	return &Store{Store: inner, table: table, busy: make(map[ID]*flight)}
}

// OpenSession issues a session, which may push out an old one; see Table.Open. A counter is
// good enough for the tag, because the incarnation belongs to this process: the counter and
// the names it produced die together.
func (s *Store) OpenSession(context.Context) (ID, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.count++
	return s.table.Open(s.count), nil
}

// Sessions returns the number of sessions.
func (s *Store) Sessions() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.table.Len()
}

// DoOnce carries out c if the request id is fresh. Otherwise it returns the answer that the
// request got the first time. A copy that arrives while the first is still being applied
// waits for it. Cancelling ctx ends that wait, but it does not stop a command that has
// begun; only ctx's deadline does.
//
// An error that wraps kv.ErrUnknown (as ErrForgotten and ErrSuperseded do) means that the
// request may have been applied, by this call or an earlier one. After any other error
// except ErrReused, the request is still fresh.
func (s *Store) DoOnce(ctx context.Context, id Identity, c kv.Command) (kv.Result, error) {
	id = id.Of(c)
	for {
		r, mine, other, err := s.begin(id)
		switch {
		case mine != nil:
			return s.apply(ctx, id, mine, c)
		case other == nil:
			return r, err
		}
		select {
		case <-other.landed:
		case <-ctx.Done():
			return kv.Result{}, waitedInVain(ctx, id, other)
		}
	}
}

// begin looks up the request. It returns one of three things: the answer, a new flight for
// the caller to carry out (mine), or a flight under way to wait for (other).
func (s *Store) begin(id Identity) (r kv.Result, mine, other *flight, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	r, fresh, err := s.table.Answer(id)
	if !fresh {
		return r, nil, nil, err
	}
	if f := s.busy[id.Session]; f != nil {
		return r, nil, f, nil
	}
	f := &flight{id, make(chan struct{})}
	s.busy[id.Session] = f
	return r, f, nil, nil
}

// apply carries out a fresh command and records its outcome. The outcome is "nobody knows"
// until the inner store says otherwise, and it stays that way if the store panics.
//
// Only the deadline stops the command. A caller that goes away does not, because it will
// retry and want to hear the outcome.
func (s *Store) apply(ctx context.Context, id Identity, f *flight, c kv.Command) (r kv.Result, err error) {
	err = errNoAnswer
	defer func() { s.end(id, f, r, err) }()
	whole := context.WithoutCancel(ctx)
	if at, ok := ctx.Deadline(); ok {
		var cancel context.CancelFunc
		whole, cancel = context.WithDeadline(whole, at)
		defer cancel()
	}
	return s.Do(whole, c)
}

func (s *Store) end(id Identity, f *flight, r kv.Result, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil {
		r = kv.Result{}
	}
	if recordable(err) {
		s.table.Record(id, r)
	}
	delete(s.busy, id.Session)
	close(f.landed)
}

// waitedInVain returns the error for a call that runs out of time while another command of
// its session is under way. If that command is a copy of the same request, nobody knows the
// outcome yet. Otherwise the call's turn never came, so it did not happen.
func waitedInVain(ctx context.Context, id Identity, other *flight) error {
	if id == other.id {
		return fmt.Errorf("request %s: %w (%w)", id, ErrInProgress, ctx.Err())
	}
	return fmt.Errorf("request %s: waiting for request %d of its session: %w", id, other.id.Number, ctx.Err())
}
