//go:build !js

package groupserver

import (
	"context"
	"net/http"
	"sync/atomic"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards/internal/addressbook"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/twophase"
	"zeyrho/steps/08-transactions/wire"
	"zeyrho/steps/support/program"
)

// Store is what a node of a group serves. A request that needs a locked key waits, so its client
// need not know what a transaction is.
//
// Get, Scan, Do and DoOnce hide the methods of the wire.Store, in order to add that waiting. POST /txn is the
// wire.Store's own, and calls Admit and RetryIfPutOff.
type Store struct {
	*wire.Store
	book  *addressbook.Book // knows which nodes are alive; nil until ServeBook
	peers Peers             // reaches every group
	name  string            // the name of this node's group; "" if it is the only group

	joined    atomic.Bool // whether this node has seen the shard map in its log
	compared  atomic.Bool // whether this node has compared its log with the other groups
	finishing atomic.Bool // whether a request is finishing a move
	copier    copier

	unmarkCopy atomic.Pointer[func() error] // nil unless this node is a copy: see MarkCopy

	waiters       chan struct{} // holds a token for each request that waits for a key
	queue         *queue
	prepareBudget atomic.Int64 // how many transactions may be prepared before the open ones are counted again
}

// Serve lets a node take part in transactions with other groups. Its map must be a *rebalance.Map.
// The name of its own group is self, or "" if there is only one group. At most maxWaiters requests
// may wait for keys.
func Serve(o program.Opened, peers Peers, self string, maxWaiters int) program.Opened {
	s := &Store{
		peers:   peers,
		name:    self,
		waiters: make(chan struct{}, maxWaiters),
		queue:   new(queue),
	}
	o = wire.Serve(o, s) // POST /txn stays as that package has it
	s.Store = o.Store.(*wire.Store)

	o.Store = s
	o.Changes["/part"] = s.servePart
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
	err := s.readWhenFree(ctx, func(v wire.View, free func(mvcc.Txn) bool) {
		if free(need) {
			it = v.Get(key)
		}
	})
	if err != nil && wire.Pinned(ctx) { // the read timestamp may be another group's: say so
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
	return s.Append(ctx, machine.Request{Identity: id, Command: c}, twophase.Write(c.Key))
}

// readWhenFree calls read until neither a move nor a prepared transaction is in its way. read must
// ask free about the keys that it needs, and keep nothing if they are not. (The keys cannot be a
// parameter: a scan knows how far its page reaches only when it has read it.)
//
// Here and below, an mvcc.Txn only names keys. Its versions and values do not matter.
func (s *Store) readWhenFree(ctx context.Context, read func(v wire.View, free func(mvcc.Txn) bool)) error {
	if err := s.Admit(ctx); err != nil {
		return err
	}

	for try := 0; ; try++ {
		free := false
		var needed mvcc.Txn
		var state rebalance.State
		err := s.See(ctx, func(v wire.View) {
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
		// A read snapshot never changes, so a lock that is in the way there stays in the way, and
		// the client has to choose another.
		if err := wire.Again(ctx); err != nil {
			return err
		}
	}
}

// RetryIfPutOff implements wire.Group. If a key in need is locked, frozen or another group's when the entry
// of q is applied, the entry is put off: it changes nothing. Then awaitKeys waits, and q is logged again, or
// it returns the error that sends the client to the other group.
//
// Why log a write of another group's key at all? Suppose a put of nina succeeds here, its reply is
// lost, and nina moves. Only this group's session table knows that the retry is a retry. The other
// group would carry it out a second time.
func (s *Store) RetryIfPutOff(ctx context.Context, q machine.Request, need mvcc.Txn, r kv.Result) (kv.Result, error) {
	if !twophase.WasPutOff(r) {
		return r, nil
	}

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

		answer, err := s.Write(ctx, q)
		if err != nil || !twophase.WasPutOff(answer.Result) {
			return answer.Result, err
		}
	}
}
