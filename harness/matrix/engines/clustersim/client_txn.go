package clustersim

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strconv"

	"zeyrho/harness/rig/history"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/twophase"
	"zeyrho/steps/08-transactions/txn"
)

// Tx is a program's transaction. It also serves the code of step 08 as its store and read snapshot,
// and records their answers. Once something has gone wrong, it makes no more requests.
type Tx struct {
	tx     *txn.Tx
	client *Client
	said   history.Answer
	at     kv.Version        // the read timestamp, once something has been read
	wrote  map[string]string // its writes; "" means deleted
}

var background = context.Background()

// Txn carries out a transaction and starts it again whenever another client was faster.
func (c *Client) Txn(l txn.Level, do func(*Tx)) history.Op {
	rec := c.client.rec
	defer func() { c.client.rec = rec }()
	for {
		call := rec.Begin(history.Op{Kind: history.Txn, Level: map[txn.Level]string{txn.Snapshot: "snapshot"}[l]})
		c.client.rec = history.NewRecorder(history.Header{}).Client() // its requests are not operations of their own
		x := &Tx{client: c, said: history.Answer{Outcome: history.OK, Status: history.Done}, wrote: map[string]string{}}
		x.tx = txn.Begin(x, l)
		if do(x); x.said.Outcome == history.OK {
			v, _ := x.tx.Commit(background)
			x.said.Version = uint64(v)
		}
		if op := call.End(x.said); op.Status != history.Conflict {
			c.client.w.countCommit(op)
			return op
		}
	}
}

// Get reads a key. It returns "" if the key is absent.
func (x *Tx) Get(key string) string {
	it, _ := x.tx.Get(background, key)
	return string(it.Value)
}

// All returns the values of the keys prefix0 to prefix4 that exist. It either asks for each of
// them or scans everything that begins with prefix, two keys at a time.
func (x *Tx) All(prefix string, scan bool) map[string]string {
	all := map[string]string{}
	if scan {
		all = x.scan(kv.Range{Prefix: prefix, Limit: 2}, x.shown)
	}
	for i := range 5 {
		key := prefix + strconv.Itoa(i)
		switch _, there := all[key]; {
		case there:
		case scan:
			x.shown(kv.Item{Key: key}) // absence is an answer too
		default:
			if value := x.Get(key); value != "" {
				all[key] = value
			}
		}
	}
	return all
}

// scan returns the values of all keys in r, page by page, and calls see for each.
func (x *Tx) scan(r kv.Range, see func(kv.Item)) map[string]string {
	all := map[string]string{}
	for more := true; more; {
		p, _ := x.tx.Scan(background, r)
		for _, it := range p.Items {
			all[it.Key], r.After = string(it.Value), it.Key
			see(it)
		}
		more = p.More
	}
	return all
}

// shown records what a scan showed for a key, unless the transaction wrote exactly that.
func (x *Tx) shown(it kv.Item) {
	if value, wrote := x.wrote[it.Key]; x.said.Outcome == history.OK && (!wrote || value != string(it.Value)) {
		x.said.Items = append(x.said.Items, history.Item{Key: it.Key, Value: string(it.Value), Version: uint64(it.Version)})
	}
}

// Put writes a value.
func (x *Tx) Put(key, value string) {
	x.tx.Do(background, kv.Put(key, []byte(value)))
	x.wrote[key] = value
}

// Delete deletes a key.
func (x *Tx) Delete(key string) {
	x.tx.Do(background, kv.Delete(key))
	x.wrote[key] = ""
}

// past is a Tx as a txn.ReadSnapshot.
type past struct{ *Tx }

// ReadSnapshot implements txn.Store.
func (x *Tx) ReadSnapshot() txn.ReadSnapshot {
	if len(x.client.client.w.groups) > 1 {
		return crossGroupSnapshot{x.client.across().ReadSnapshot(), x}
	}
	return past{x}
}

func (x past) Version() kv.Version { return x.at }

func (x past) Get(_ context.Context, key string) (kv.Item, error) {
	return x.look(history.Op{Kind: history.Get, Key: key}).Item, nil
}

func (x past) Scan(_ context.Context, r kv.Range) (kv.Page, error) {
	return x.look(history.Op{Kind: history.Scan, Key: r.Prefix, After: r.After, Limit: r.Limit}).Page, nil
}

// look reads from the transaction's moment.
func (x *Tx) look(op history.Op) (r reply) {
	if x.said.Outcome != history.OK {
		return r
	}
	c := x.client.client
	c.readAt = &x.at
	op = x.client.ask(op)
	c.readAt = nil
	switch {
	case op.Outcome != history.OK:
		x.said = history.Answer{Outcome: history.Fail, Error: op.Error}
		return r
	case op.Kind == history.Get: // what a scan shows depends on what was written: see shown
		x.said.Items = append(x.said.Items, history.Item{Key: op.Key, Value: op.Value, Version: op.Version})
	}
	return c.reply
}

// writes records what a transaction is about to write.
func (x *Tx) writes(t mvcc.Txn) {
	x.said.Writes = nil
	slices.Sort(t.Delete) // it comes from a map, and a run must be repeatable
	for key, value := range t.Put {
		x.said.Writes = append(x.said.Writes, history.Item{Key: key, Value: string(value)})
	}
	for _, key := range t.Delete {
		x.said.Writes = append(x.said.Writes, history.Item{Key: key, Deleted: true})
	}
	slices.SortFunc(x.said.Writes, func(a, b history.Item) int { return cmp.Compare(a.Key, b.Key) })
}

func (x past) Commit(_ context.Context, t mvcc.Txn) (kv.Version, error) {
	t.At = x.at
	x.writes(t)
	text, _ := json.Marshal(t) // strings and numbers always have a JSON form
	op := x.client.ask(history.Op{Kind: history.Txn, Value: string(text)})
	x.said.Outcome, x.said.Status, x.said.Error = op.Outcome, op.Status, op.Error
	if op.Status == history.Conflict {
		return 0, &mvcc.Conflict{}
	}
	return kv.Version(op.Version), nil
}

// logged returns what a server logs for a change: the record of a transaction that comes as JSON. A
// part of a transaction across groups is a record already.
func logged(change []byte) []byte {
	if t, err := mvcc.Parse(change); err == nil {
		return t.Record()
	}
	return change
}

// pastRead is a read of the store as it was at a version. If at is 0, the node fills in the present.
type pastRead struct {
	at   kv.Version
	need mvcc.Txn // see client.need
}

// held is the error of a read that is blocked by prepared transactions.
type held struct{ twophase.Prepared }

func (h held) Error() string { return h.Prepared[0].ID + " holds a key" }

func (h held) Unwrap() error { return txn.ErrGone }

// look reads the state machine as it was at the read timestamp, as wire.Store does.
func (m *pastRead) look(all *machine.Machine, q query, r *reply) {
	now := twophase.MapOf(all.Map)
	if m.at == 0 {
		m.at = now.KeepSnapshot()
	}
	then := now.At(m.at)
	if then == nil {
		r.Err = txn.ErrGone
		return
	}
	var view twophase.Tree = now.ViewOf(then)
	if q.Key == nobody {
		view = now
	}
	switch {
	case twophase.LocksIn(view).Block(m.need):
		r.Err = held{twophase.PreparedIn(view).InTheWay(m.need)}
	case q.Range != nil:
		r.Page = twophase.Scan(then, *q.Range)
	default:
		r.Item = then.Get(q.Key)
	}
}
