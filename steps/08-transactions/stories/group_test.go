package stories_test

import (
	"cmp"
	"context"
	"fmt"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/internal/envelope"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/twophase"
	"zeyrho/steps/08-transactions/twophase/coordinator"
	"zeyrho/steps/08-transactions/txn"
)

// maxTries is how often a request is attempted. It replaces the deadline, because stories have no clock.
const maxTries = 3

// group is a partition.Remote. It does what package groupserver does, without a clock: a request that finds a
// frozen or locked key finishes the move, or settles the transaction, at once.
type group struct {
	world *world
	name  string
	m     *rebalance.Map
	last  kv.Version // the index of the last entry
	log   []logged   // the entries so far, for the pictures
}

func newGroup(w *world, name string) *group {
	return &group{world: w, name: name, m: rebalance.NewMap(tree.New())}
}

func (g *group) show(format string, args ...any) {
	g.world.story.Show("%s: %s", g.name, fmt.Sprintf(format, args...))
}

// apply makes record the next entry of the log.
func (g *group) apply(record []byte) kv.Result {
	g.last++
	r, err := g.m.Change(g.last, record)
	if err != nil {
		panic(err) // a real node would stop too
	}
	return r
}

func outcome(r kv.Result) string {
	switch {
	case twophase.WasDeferred(r):
		return "deferred"
	case r.Status == kv.Done:
		return fmt.Sprint("ok, version ", r.Version)
	default:
		return "refused"
	}
}

// whenFree calls try until it succeeds, at most maxTries times. After each failure, it finishes the move or
// settles the transactions that block the keys in need.
func (g *group) whenFree(ctx context.Context, need mvcc.Txn, try func() bool) error {
	for range maxTries {
		if try() {
			return nil
		}
		if err := g.clearWay(ctx, need); err != nil {
			return err
		}
	}
	return fmt.Errorf("the key stays frozen or locked at %s", g.name)
}

func (g *group) clearWay(ctx context.Context, need mvcc.Txn) error {
	defer g.world.network.as(g.owner())()
	switch state := g.m.State; {
	case !state.Owns(need):
		envelope.Of(ctx).Misdirected = true
		g.show("that key is not mine")
		return fmt.Errorf("%s does not have that key", g.name)
	case state.Waits(need):
		g.show("that key is frozen, so I finish move %d", state.Move.Number())
		return rebalance.Finish(state.Move, g.world.sendPhase)
	default:
		return g.settle(need)
	}
}

// settle commits or aborts the prepared transactions whose locks block need.
func (g *group) settle(need mvcc.Txn) error {
	for _, p := range g.m.Open.InTheWay(need) {
		g.show("a key is locked, so I settle its transaction")
		if err := coordinator.Settle(context.Background(), g.world.groups[p.Primary], g, p.ID); err != nil {
			return fmt.Errorf("the key is locked, and only %s knows the outcome", p.Primary)
		}
	}
	return nil
}

// write calls log until its entry is no longer deferred.
func (g *group) write(ctx context.Context, title string, need mvcc.Txn, log func() kv.Result) (r kv.Result, err error) {
	err = g.whenFree(ctx, need, func() bool {
		r = log()
		g.log = append(g.log, logged{title, need, r})
		g.show("%s: %s", title, outcome(r))
		return !twophase.WasDeferred(r)
	})
	return r, err
}

// change logs record, which encodes t: a whole transaction, or this group's part of one.
func (g *group) change(ctx context.Context, title string, t mvcc.Txn, record []byte) (kv.Version, error) {
	r, err := g.write(ctx, title, t, func() kv.Result { return g.apply(record) })
	if r.Status == kv.Conflict {
		return 0, cmp.Or(g.m.Conflict(t), &mvcc.Conflict{})
	}
	return r.Version, err
}

func (g *group) Do(ctx context.Context, c kv.Command) (kv.Result, error) {
	return g.write(ctx, "write of "+c.Key, twophase.Write(c.Key), func() kv.Result {
		g.last++
		return g.m.Apply(kv.Entry{Version: g.last, Command: c})
	})
}

func (g *group) Post(ctx context.Context, _ string, what any) (kv.Version, error) {
	p := what.(twophase.Request)
	p.Numbered = true // a real coordinator's requests have an Idempotency-Key
	return g.world.network.send(request{string(p.Do), g.name}, func() (kv.Version, error) {
		return g.change(ctx, string(p.Do), p.Share(), p.Record())
	})
}

// Fetch gives a client the group's shard map.
func (g *group) Fetch(_ context.Context, _ string, _ int64, report any) error {
	g.show("my shard map gives me %v", g.m.State.ShardMap.Share(g.name))
	report.(*rebalance.Report).State = g.m.State
	return nil
}

// awaitRead returns nil once the keys in need may be read.
func (g *group) awaitRead(ctx context.Context, need mvcc.Txn) error {
	return g.whenFree(ctx, need, func() bool { return g.m.State.Serves(need) && !twophase.LocksIn(g.m).Block(need) })
}

func reading(key string) mvcc.Txn  { return mvcc.Txn{If: map[string]kv.Version{key: 0}} }
func scanning(r kv.Range) mvcc.Txn { return twophase.Covered(r, kv.Page{}) }

func (g *group) Get(ctx context.Context, key string) (kv.Item, error) {
	if err := g.awaitRead(ctx, reading(key)); err != nil {
		return kv.Item{}, err
	}
	return g.m.Get(key), nil
}

func (g *group) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	return g.ReadSnapshot().Scan(ctx, r)
}

func (g *group) ReadSnapshot() txn.ReadSnapshot { return &readSnapshot{group: g} }

// readSnapshot is a read snapshot of a group, taken at the transaction's first read.
type readSnapshot struct {
	group *group
	at    kv.Version // the read timestamp; 0 before the first read
}

func (s *readSnapshot) Version() kv.Version { return s.at }

func (s *readSnapshot) find(ctx context.Context, need mvcc.Txn) (*tree.Frozen, error) {
	if s.at == 0 {
		if err := s.group.awaitRead(ctx, need); err != nil {
			return nil, err
		}
		s.at = s.group.m.KeepSnapshot()
	}
	then := s.group.m.At(s.at)
	if then == nil {
		return nil, txn.ErrGone
	}
	return then, nil
}

func (s *readSnapshot) Get(ctx context.Context, key string) (kv.Item, error) {
	then, err := s.find(ctx, reading(key))
	if err != nil {
		return kv.Item{}, err
	}
	return then.Get(key), nil
}

func (s *readSnapshot) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	then, err := s.find(ctx, scanning(r))
	if err != nil {
		return kv.Page{}, err
	}
	return twophase.Scan(then, r), nil
}

func (s *readSnapshot) Commit(ctx context.Context, t mvcc.Txn) (kv.Version, error) {
	return s.group.change(ctx, "transaction", t, t.Record())
}
