package partition_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"runtime"
	"strconv"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/08-transactions/twophase"
	"zeyrho/steps/08-transactions/twophase/coordinator"
	"zeyrho/steps/08-transactions/txn"
)

// memory is an in-memory group, without nodes or replication. It handles requests as a server does, but where
// a server would time out, it counts attempts.
type memory struct {
	kv.Store // never called
	mu       sync.Mutex
	m        *twophase.Map
	groups   map[string]*memory
	settled  int // how many transactions a blocked request has had to settle
}

// write applies an entry. If the entry was deferred, write returns the prepare that blocks it.
func (g *memory) write(what []byte, need mvcc.Txn) (v kv.Version, p *twophase.Request, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	r, err := g.m.Change(g.m.Applied()+1, what)
	switch r.Status {
	case 0:
		return 0, &g.m.Open.InTheWay(need)[0], err
	case kv.Conflict:
		return 0, nil, &mvcc.Conflict{}
	}
	return r.Version, nil, err
}

func (g *memory) isPrepared(id string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.m.Open.Has(id)
}

// await calls try until it no longer returns a blocking prepare. After 100 attempts, it settles the
// transaction that blocks it.
func (g *memory) await(ctx context.Context, try func() (*twophase.Request, error)) error {
	for tries := 0; ; tries++ {
		p, err := try()
		if p == nil || err != nil || ctx.Err() != nil {
			return errors.Join(err, ctx.Err())
		}
		if runtime.Gosched(); tries <= 100 {
			continue
		}
		g.mu.Lock()
		g.settled++
		g.mu.Unlock()
		primary := g.groups[p.Primary]
		if p.Do == twophase.Hold {
			primary = g
		}
		err = coordinator.Settle(context.Background(), primary, g, p.ID)
		if err == nil && g.isPrepared(p.ID) {
			err = errors.New("Settle has returned, and the transaction is still prepared")
		}
		if err != nil {
			return err
		}
	}
}

func (g *memory) Post(ctx context.Context, _ string, what any) (v kv.Version, err error) {
	text, _ := json.Marshal(what)
	p, err := twophase.Parse(text)
	if err != nil {
		return 0, err
	}
	err = g.await(ctx, func() (held *twophase.Request, err error) {
		p.Numbered = true
		v, held, err = g.write(p.Record(), p.Share())
		return held, err
	})
	return v, err
}

func (g *memory) Scan(ctx context.Context, r kv.Range) (page kv.Page, err error) {
	for err = txn.ErrGone; errors.Is(err, txn.ErrGone) && ctx.Err() == nil; {
		page, err = g.ReadSnapshot().Scan(ctx, r)
	}
	return page, err
}

func (g *memory) ReadSnapshot() txn.ReadSnapshot { return &past{g, 0} }

// past is a read snapshot of a group, fixed at its first read.
type past struct {
	*memory
	at kv.Version
}

func (p *past) Version() kv.Version { return p.at }

func (p *past) see(ctx context.Context, need mvcc.Txn, look func(*tree.Frozen)) error {
	p.mu.Lock()
	if p.at == 0 {
		p.at = p.m.KeepSnapshot()
	}
	then := p.m.At(p.at)
	p.mu.Unlock()
	if then == nil {
		return txn.ErrGone
	}
	held := twophase.PreparedIn(then).InTheWay(need)
	if held == nil {
		look(then)
		return nil
	}
	return errors.Join(txn.ErrGone, p.await(ctx, func() (*twophase.Request, error) {
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.m.Open.Has(held[0].ID) {
			return &held[0], nil
		}
		return nil, nil
	}))
}

func (p *past) Get(ctx context.Context, key string) (it kv.Item, err error) {
	err = p.see(ctx, mvcc.Txn{If: map[string]kv.Version{key: 0}}, func(then *tree.Frozen) { it = then.Get(key) })
	return it, err
}

func (p *past) Scan(ctx context.Context, r kv.Range) (page kv.Page, err error) {
	err = p.see(ctx, mvcc.Txn{Ranges: []mvcc.Range{{Prefix: r.Prefix, After: r.After}}}, func(then *tree.Frozen) { page = twophase.Scan(then, r) })
	return page, err
}

func (p *past) Commit(ctx context.Context, t mvcc.Txn) (v kv.Version, err error) {
	text, _ := json.Marshal(t)
	err = p.await(ctx, func() (held *twophase.Request, err error) { v, held, err = p.write(text, t); return held, err })
	return v, err
}

// all is a set of in-memory groups and a client for them.
type all struct {
	*partition.Client
	groups partition.Groups
	each   []*memory
}

// open returns a client of groups that begin at these keys.
func open(t *testing.T, splitPoints ...string) *all {
	s, groups := new(all), map[string]*memory{}
	for i, from := range splitPoints {
		name, g := fmt.Sprint("g", i), &memory{m: twophase.NewMap(tree.New()), groups: groups}
		s.groups, s.each, groups[name] = append(s.groups, partition.Group{Name: name, From: from}), append(s.each, g), g
	}
	s.Client = s.through(t, func(g *memory) partition.Remote { return g })
	return s
}

// through returns another client of the same groups. The function way wraps each group, for example to inject
// faults.
func (s *all) through(t *testing.T, way func(*memory) partition.Remote) *partition.Client {
	c, err := partition.NewClient(s.groups, func(g partition.Group) (partition.Remote, error) { return way(s.each[0].groups[g.Name]), nil })
	require.NoError(t, err)
	return c
}

func number(it kv.Item) int { n, _ := strconv.Atoi(string(it.Value)); return n }

func set(ctx context.Context, tx kv.Store, key string, n int) error {
	_, err := tx.Do(ctx, kv.Put(key, fmt.Append(nil, n)))
	return err
}

// move moves money from one key to another.
func move(ctx context.Context, from, to string, amount int) func(kv.Store) error {
	return func(tx kv.Store) error {
		a, err := tx.Get(ctx, from)
		b, err2 := tx.Get(ctx, to)
		if err := errors.Join(err, err2); err != nil {
			return err
		}
		return errors.Join(set(ctx, tx, from, number(a)-amount), set(ctx, tx, to, number(b)+amount))
	}
}

// give sets each key to 100.
func give(t *testing.T, s txn.Store, keys ...string) {
	_, err := txn.Run(t.Context(), s, txn.Serializable, func(tx kv.Store) (err error) {
		for _, key := range keys {
			err = errors.Join(err, set(t.Context(), tx, key, 100))
		}
		return err
	})
	require.NoError(t, err)
}

// values reads the values of keys in one transaction.
func values(t *testing.T, s txn.Store, keys ...string) (all []int) {
	_, err := txn.Run(t.Context(), s, txn.Serializable, func(tx kv.Store) error {
		all = nil
		for _, key := range keys {
			it, err := tx.Get(t.Context(), key)
			if err != nil {
				return err
			}
			all = append(all, number(it))
		}
		return nil
	})
	require.NoError(t, err)
	return all
}

// total scans the accounts, a few at a time, and adds them up.
func total(t *testing.T, s txn.Store) (sum int) {
	_, err := txn.Run(t.Context(), s, txn.Snapshot, func(tx kv.Store) error {
		sum = 0
		for r := (kv.Range{Prefix: "acct-", Limit: 4}); ; {
			p, err := tx.Scan(t.Context(), r)
			for _, it := range p.Items {
				sum, r.After = sum+number(it), it.Key
			}
			if err != nil || !p.More {
				return err
			}
		}
	})
	require.NoError(t, err)
	return sum
}
