//go:build !js

package groupserver

import (
	"cmp"
	"context"
	"net/http"
	"sync/atomic"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards/internal/addressbook"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/twophase"
	"zeyrho/steps/08-transactions/wire"
	"zeyrho/steps/support/program"
)

// Store wraps a wire.Store. A request for a locked key waits for the lock, so clients need not know about
// two-phase commit.
//
// For a write, Store calls the wire.Store's method. If the write's log entry had no effect, because its keys were
// locked or being moved, Store retries. For a read, Store calls ReadView instead of Get or Scan, because it must check
// the locks and read the keys in the same version of the map.
type Store struct {
	*wire.Store
	book  *addressbook.Book // the address book, which also knows which nodes are alive; nil until ServeBook is called
	peers Peers             // the client for all groups, including this one
	name  string            // the name of this node's group; "" if it is the only group

	joined    atomic.Bool // whether this node has found its group's name and a shard map in the log
	compared  atomic.Bool // whether this node has compared its group's state with the other groups', to detect a missed move
	finishing atomic.Bool // whether a blocked request is already finishing a stalled move of keys; only one at a time does so
	copier    copier

	unmarkRestored atomic.Pointer[func() error] // a callback that clears this node's "restored from a backup" flag; nil if the flag is not set: see MarkCopy

	waiters       chan struct{} // a semaphore that limits how many requests wait for keys
	queue         *queue
	prepareBudget atomic.Int64 // how many more prepares to accept before limitPrepared recounts the prepared transactions
}

// Serve lets a node take part in transactions with other groups. o must come from wire.Serve, and the
// node from shards.Open. The parameter self is the name of the node's group, or "" if there is only one group.
// At most maxWaiters requests may wait for keys.
func Serve(o program.Opened, peers Peers, self string, maxWaiters int) program.Opened {
	s := &Store{
		Store:   o.Store.(*wire.Store),
		peers:   peers,
		name:    self,
		waiters: make(chan struct{}, maxWaiters),
		queue:   new(queue),
	}

	o.Store = s
	o.Changes["/txn"] = s.Txn
	o.Changes["/part"] = s.serveTwoPhase
	o.Changes["/move"] = s.serveMove
	o.Changes["/rejoin"] = s.serveRejoin
	if self != "" {
		wrap := o.Wrap
		o.Wrap = func(inner http.Handler) http.Handler { return wrap(s.route(inner)) }
	}
	return o
}

// Get implements kv.Store.
func (s *Store) Get(ctx context.Context, key string) (kv.Item, error) {
	if err := kv.CheckKey(key); err != nil {
		return kv.Item{}, err
	}

	var it kv.Item
	need := mvcc.Txn{If: map[string]kv.Version{key: 0}}
	err := s.readWhenFree(ctx, func(v mvcc.View, free func(mvcc.Txn) bool) {
		if free(need) {
			it = v.Get(key)
		}
	})
	// The read named a snapshot with ?at=, and failed. If another group owns the key, the client may have got its
	// timestamp from that group, so the timestamp means nothing here. In that case, redirect the client instead.
	if err != nil && isPinned(ctx) {
		if state, unknown := s.localState(ctx); unknown == nil && !state.Owns(need) {
			err = s.refuse(ctx, state, need)
		}
	}
	return it, err
}

// Do implements kv.Store.
func (s *Store) Do(ctx context.Context, c kv.Command) (kv.Result, error) {
	return s.DoOnce(ctx, session.Identity{}, c)
}

// DoOnce implements server.Store.
func (s *Store) DoOnce(ctx context.Context, id session.Identity, c kv.Command) (kv.Result, error) {
	if err := c.Check(); err != nil {
		return kv.Result{}, err
	}
	if err := s.admit(ctx); err != nil {
		return kv.Result{}, err
	}

	write := func() (kv.Result, error) { return s.Store.DoOnce(ctx, id, c) }
	return s.writeWhenFree(ctx, write, func() mvcc.Txn { return twophase.Write(c.Key) })
}

// Txn handles POST /txn.
func (s *Store) Txn(ctx context.Context, id session.Identity, body []byte) (kv.Version, error) {
	if err := s.admit(ctx); err != nil {
		_, invalid := mvcc.Parse(body) // if the body is also invalid, report that instead of err, because no retry could succeed
		return 0, cmp.Or(wire.ParseProblem(invalid), err)
	}

	write := func() (kv.Result, error) {
		v, err := s.Store.Txn(ctx, id, body)
		if v == 0 { // the transaction failed, or was deferred
			return kv.Result{}, err
		}
		return kv.Result{Status: kv.Done, Version: v}, err
	}
	r, err := s.writeWhenFree(ctx, write, func() mvcc.Txn {
		t, _ := mvcc.Parse(body) // cannot fail: the body was parsed before it was logged
		return t
	})
	return r.Version, err
}

// readWhenFree runs a read, given as a function. While a move or a prepared transaction blocks the keys that the read
// needs, readWhenFree waits and then runs the read again.
//
// The read function must pass the keys that it needs to its callback, free(). If free() returns false, the keys are
// blocked, and the read must discard its result. The keys cannot be a parameter of readWhenFree, because a scan knows
// which keys its page covers only after reading the page.
//
// In this function and the following ones, an mvcc.Txn only lists keys. Its versions and values do not matter.
func (s *Store) readWhenFree(ctx context.Context, read func(v mvcc.View, free func(mvcc.Txn) bool)) error {
	if err := s.admit(ctx); err != nil {
		return err
	}

	for try := 0; ; try++ {
		free := false
		var needed mvcc.Txn
		var state rebalance.State
		err := s.ReadView(ctx, func(v mvcc.View) {
			state = rebalance.In(v)
			read(v, func(t mvcc.Txn) bool {
				needed, free = t, state.Serves(t) && !twophase.LocksIn(v).Block(t)
				return free
			})
		})
		if err != nil {
			return err
		}
		if free {
			return nil
		}

		if try == 0 {
			leave := s.queue.join(needed)
			defer leave()
		}
		if err := s.awaitKeys(ctx, state, needed); err != nil {
			return err
		}
		if err := checkRetryable(ctx); err != nil {
			return err
		}
	}
}

// isPinned reports whether the HTTP request in ctx reads from an existing read snapshot, which it names with ?at=.
func isPinned(ctx context.Context) bool {
	timestamp, _ := wire.ReadTimestamp(ctx)
	return timestamp != 0
}

// checkRetryable returns an error if retrying a blocked read is pointless, which is the case if the read uses a read
// snapshot. A snapshot never changes, so a lock in it is never released. The client has to take a new snapshot.
func checkRetryable(ctx context.Context) error {
	if timestamp, _ := wire.ReadTimestamp(ctx); timestamp != 0 {
		return wire.GoneProblem(timestamp)
	}
	return nil
}

// writeWhenFree calls write(), which logs an entry, and repeats the call for as long as the entry is deferred. The
// state machine defers an entry, and changes nothing, if one of the entry's keys is locked, is frozen for a move, or
// belongs to another group. Between calls, awaitKeys waits for those keys, or returns an error that redirects the client.
//
// Why log a write of another group's key, instead of redirecting the client at once? Suppose a put of the key nina
// succeeds here, its reply is lost, and nina moves to another group. The client then retries. Only this group's
// session table can recognise the retry as a duplicate. The other group would apply the put a second time.
func (s *Store) writeWhenFree(ctx context.Context, write func() (kv.Result, error), keys func() mvcc.Txn) (kv.Result, error) {
	r, err := write()
	if err != nil || !twophase.WasDeferred(r) {
		return r, err
	}

	need := keys()
	leave := s.queue.join(need)
	defer leave()
	for {
		state, err := s.localState(ctx)
		if err != nil {
			return kv.Result{}, err
		}
		if err := s.awaitKeys(ctx, state, need); err != nil {
			return kv.Result{}, err
		}

		r, err := write()
		if err != nil || !twophase.WasDeferred(r) {
			return r, err
		}
	}
}
