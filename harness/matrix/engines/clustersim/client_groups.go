package clustersim

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"zeyrho/harness/rig/history"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/08-transactions/twophase"
	"zeyrho/steps/08-transactions/twophase/coordinator"
	"zeyrho/steps/08-transactions/txn"
)

// Each group is a world of its own, and all of them share one course. The nodes, the client of all
// groups and the code that settles a transaction come from the steps. But there is no HTTP here. So when a
// lock is in the way, the client's way to the group stands in for the server of step 08: it
// waits just as long, and then calls coordinator.Settle.

// groupClient is how a client reaches one of several groups, for one transaction. It implements partition.Remote.
type groupClient struct {
	kv.Store         // nil, since nobody calls its other methods
	in       *Client // the same client, in the world of that group
	owner    *Client
	all      []*groupClient // the ways to all groups
	id       string         // the transaction's ID
}

// borders gives each group's first key. Both groups hold accounts.
var borders = partition.Groups{{Name: "a"}, {Name: "b", From: "acct-2"}}

// across returns the step's own client of all groups, for one transaction.
func (c *Client) across() *partition.Client {
	own := c.client
	for len(own.each) < len(own.w.groups) {
		own.each = append(own.each, newClient(own.w.groups[len(own.each)], own.number))
	}
	c.txns++
	var all []*groupClient
	for _, each := range own.each {
		each.rec = history.NewRecorder(history.Header{}).Client()
		one := *c
		one.client = each
		all = append(all, &groupClient{in: &one, owner: c, id: fmt.Sprintf("%d-%d-%d", c.Number, c.Round, c.txns)})
	}
	for _, g := range all {
		g.all = all
	}
	groups, _ := partition.NewClient(borders[:len(all)], func(g partition.Group) (partition.Remote, error) { return all[slices.Index(borders, g)], nil })
	return groups
}

// Read reads a key, whichever group has it.
func (c *Client) Read(key string) {
	call := c.client.rec.Begin(history.Op{Kind: history.Get, Key: key})
	switch it, err := c.across().Get(background, key); {
	case err != nil:
		call.End(history.Answer{Outcome: history.Unknown, Error: err.Error()})
	case !it.Exists():
		call.End(history.Answer{Outcome: history.OK, Status: history.Absent})
	default:
		call.End(history.Answer{Outcome: history.OK, Status: history.Done, Value: string(it.Value), Version: uint64(it.Version)})
	}
}

// see reads a group as it was at a read timestamp, if no lock is in the way of need.
func (g *groupClient) see(at *kv.Version, need mvcc.Txn, op history.Op) (reply, error) {
	c := g.in.client
	c.readAt, c.need, c.reply = at, need, reply{}
	op = g.in.ask(op)
	c.readAt = nil
	switch {
	case op.Outcome == history.OK:
		return c.reply, nil
	case c.reply.Err != nil:
		return reply{}, c.reply.Err
	}
	return reply{}, errors.New(op.Error)
}

// write adds a change to a group's log as soon as no lock is in the way of need.
func (g *groupClient) write(change []byte, need mvcc.Txn) (kv.Version, error) {
	for {
		if g.in.client.numbered && g.in.client.session == "" {
			g.in.ask(history.Op{})
		}
		op := g.in.ask(history.Op{Kind: history.Txn, Value: string(change)})
		switch {
		case op.Outcome == history.Unknown:
			return 0, fmt.Errorf("%w: %s", kv.ErrUnknown, op.Error)
		case op.Outcome == history.Fail:
			return 0, errors.New(op.Error)
		case op.Status == history.Conflict:
			return 0, &mvcc.Conflict{}
		case op.Status == history.Done:
			return kv.Version(op.Version), nil
		}
		if err := g.await(need); err != nil { // it was put off
			return 0, err
		}
	}
}

// await returns when the transactions in the way of need have ended. After half a second it settles
// them.
func (g *groupClient) await(need mvcc.Txn) error {
	var first twophase.Prepared
	for pause := ms; pause <= 256*ms; pause *= 2 {
		_, err := g.see(new(kv.Version), need, history.Op{Kind: history.Get, Key: nobody})
		now, ok := errors.AsType[held](err)
		if !ok {
			return err
		}
		if first == nil {
			first = now.Prepared
		}
		first = slices.DeleteFunc(first, func(p twophase.Request) bool { return !now.Has(p.ID) })
		if len(first) == 0 {
			return nil
		}
		g.in.Sleep(pause)
	}
	if g.in.client.w.plan.Blocking {
		return kv.ErrOverloaded
	}
	for _, p := range first {
		g.in.client.w.count("transactions settled", 1)
		primary := slices.IndexFunc(borders, func(b partition.Group) bool { return b.Name == p.Primary })
		if p.Do == twophase.Hold { // it has no primary, so the group's own word is final
			primary = slices.Index(g.all, g)
		}
		if err := coordinator.Settle(background, server{g.all[primary]}, inDoubt{server{g}}, p.ID); err != nil {
			return err
		}
	}
	return nil
}

// nobody is a key that nobody writes. Reading it is a way to ask about locks.
const nobody = "-"

// server is the way that a server takes to a group. It still works when the client has died.
type server struct{ *groupClient }

func (s server) Post(_ context.Context, _ string, what any) (kv.Version, error) {
	text, _ := json.Marshal(what) // a part always has a JSON form
	p, err := twophase.Parse(text)
	if err != nil {
		return 0, err
	}
	p.Numbered = s.in.client.numbered
	return s.write(p.Record(), p.Share())
}

// inDoubt is the way to a participant whose transaction is being settled. It counts the outcomes.
type inDoubt struct{ server }

func (d inDoubt) Post(ctx context.Context, path string, what any) (kv.Version, error) {
	d.in.client.w.count(fmt.Sprint("transactions settled by ", what.(twophase.Request).Do), 1)
	return d.server.Post(ctx, path, what)
}

// Post implements coordinator.Poster. A client that dies does not hear the answer and sends nothing
// more. The step draws a random ID; here the ID follows from the client and its round, so that a
// run can be repeated.
func (g *groupClient) Post(ctx context.Context, path string, what any) (kv.Version, error) {
	if g.owner.dies < 0 {
		return 0, kv.ErrUnknown
	}
	p := what.(twophase.Request)
	p.ID = g.id
	v, err := server{g}.Post(ctx, path, p)
	if g.owner.dies == 1 {
		g.owner.dies = -1
		g.in.client.w.count("clients died", 1)
		return 0, kv.ErrUnknown
	}
	g.owner.dies = max(g.owner.dies-1, 0)
	return v, err
}

// Get implements kv.Store.
func (g *groupClient) Get(ctx context.Context, key string) (it kv.Item, err error) {
	for err = txn.ErrGone; errors.Is(err, txn.ErrGone); {
		it, err = g.ReadSnapshot().Get(ctx, key)
	}
	return it, err
}

// ReadSnapshot implements txn.Store.
func (g *groupClient) ReadSnapshot() txn.ReadSnapshot { return &groupSnapshot{g, 0} }

// groupSnapshot is a read snapshot of one group.
type groupSnapshot struct {
	*groupClient
	at kv.Version
}

func (m *groupSnapshot) Version() kv.Version { return m.at }

func (m *groupSnapshot) look(need mvcc.Txn, op history.Op) (reply, error) {
	r, err := m.see(&m.at, need, op)
	if _, ok := errors.AsType[held](err); ok { // at this timestamp it will always be held
		err = cmp.Or(m.await(need), txn.ErrGone)
	}
	return r, err
}

func (m *groupSnapshot) Get(_ context.Context, key string) (kv.Item, error) {
	r, err := m.look(mvcc.Txn{If: map[string]kv.Version{key: 0}}, history.Op{Kind: history.Get, Key: key})
	return r.Item, err
}

func (m *groupSnapshot) Scan(_ context.Context, r kv.Range) (kv.Page, error) {
	need := mvcc.Txn{Ranges: []mvcc.Range{{Prefix: r.Prefix, After: r.After}}}
	a, err := m.look(need, history.Op{Kind: history.Scan, Key: r.Prefix, After: r.After, Limit: r.Limit})
	return a.Page, err
}

func (m *groupSnapshot) Commit(_ context.Context, t mvcc.Txn) (kv.Version, error) {
	text, _ := json.Marshal(t) // strings and numbers always have a JSON form
	return m.write(text, t)
}

// crossGroupSnapshot is a read snapshot of all groups. It records what a transaction was told.
type crossGroupSnapshot struct {
	txn.ReadSnapshot
	x *Tx
}

func (m crossGroupSnapshot) Get(ctx context.Context, key string) (kv.Item, error) {
	it, err := m.ReadSnapshot.Get(ctx, key)
	if m.x.heard(err); err == nil {
		m.x.said.Items = append(m.x.said.Items, history.Item{Key: key, Value: string(it.Value), Version: uint64(it.Version)})
	}
	return it, err
}

func (m crossGroupSnapshot) Scan(ctx context.Context, r kv.Range) (kv.Page, error) {
	p, err := m.ReadSnapshot.Scan(ctx, r)
	m.x.heard(err)
	return p, err
}

func (m crossGroupSnapshot) Commit(ctx context.Context, t mvcc.Txn) (kv.Version, error) {
	m.x.writes(t)
	v, err := m.ReadSnapshot.Commit(ctx, t)
	m.x.heard(err)
	return v, err
}

// heard records what an error means for the transaction.
func (x *Tx) heard(err error) {
	_, conflict := errors.AsType[*mvcc.Conflict](err)
	switch {
	case err == nil, x.said.Outcome != history.OK:
	case conflict, errors.Is(err, txn.ErrGone):
		x.said.Status = history.Conflict
	case errors.Is(err, kv.ErrUnknown):
		x.said.Outcome, x.said.Status, x.said.Error = history.Unknown, "", err.Error()
	default:
		x.said.Outcome, x.said.Status, x.said.Error = history.Fail, "", err.Error()
	}
}
