// Package txns runs transactions on a store of step 08 and records them in a history.
package txns

import (
	"context"
	"math/rand/v2"
	"strings"

	"zeyrho/harness/matrix/inproc"
	"zeyrho/harness/rig/history"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/txn"
)

// Client is a client that records everything it does.
type Client struct {
	Store
	Recorder *history.Client
	Rand     *rand.Rand
}

// Store is a cluster, or several groups.
type Store interface {
	kv.Store
	txn.Store
}

// ScanAccounts scans like a client of step 03, which knows nothing of transactions.
func (u *Client) ScanAccounts(ctx context.Context) {
	inproc.Record(inproc.Local(u, 0), u.Recorder)(ctx, inproc.Scan("acct-"))
}

// ScanAlone scans everything outside a transaction. It records the page as a transaction that reads
// each of keys, because a page must show one state of the store.
func (u *Client) ScanAlone(ctx context.Context, keys []string) {
	call := u.Recorder.Begin(history.Op{Kind: history.Txn})
	plain := &Tx{ctx: ctx, Store: u}
	plain.ReadRange(kv.Range{}, keys)
	a := inproc.AnswerResult(kv.Result{Status: kv.Done}, plain.err)
	a.Items = plain.reads
	call.End(a)
}

// Transact runs f in a transaction, at a random level. Every attempt that has to begin again is
// recorded as a conflict: it must have had no effect.
func (u *Client) Transact(ctx context.Context, f func(*Tx)) history.Op {
	var tx *Tx
	var call *history.Call
	end := func(r kv.Result, err error) history.Op {
		a := inproc.AnswerResult(r, err)
		a.Items, a.Writes = tx.reads, tx.writes
		return call.End(a)
	}
	level := txn.Level(u.Rand.IntN(2))
	v, err := txn.Run(ctx, u, level, func(x kv.Store) error {
		if call != nil {
			end(kv.Result{Status: kv.Conflict}, nil)
		}
		tx, call = &Tx{ctx: ctx, Store: x}, u.Recorder.Begin(history.Op{Kind: history.Txn, Level: map[txn.Level]string{txn.Snapshot: "snapshot"}[level]})
		f(tx)
		return tx.err
	})
	return end(kv.Result{Status: kv.Done, Version: v}, err)
}

// Tx is a transaction that notes its reads, its writes and its first error. The caller must write
// each key at most once, and not read it afterwards.
type Tx struct {
	kv.Store
	ctx           context.Context
	reads, writes []history.Item
	err           error
}

// Read gets a key, and notes what it held.
func (tx *Tx) Read(key string) string {
	if tx.err != nil {
		return ""
	}
	var it kv.Item
	if it, tx.err = tx.Get(tx.ctx, key); tx.err != nil {
		return ""
	}
	tx.reads = append(tx.reads, history.Item{Key: key, Value: string(it.Value), Version: uint64(it.Version)})
	return string(it.Value)
}

// Write puts a key, and notes that.
func (tx *Tx) Write(key, value string) {
	if tx.err == nil {
		tx.writes = append(tx.writes, history.Item{Key: key, Value: value})
		_, tx.err = tx.Do(tx.ctx, kv.Put(key, []byte(value)))
	}
}

// Remove deletes a key, and notes that if the key was there.
func (tx *Tx) Remove(key string) {
	if tx.err != nil {
		return
	}
	var r kv.Result
	r, tx.err = tx.Do(tx.ctx, kv.Delete(key))
	if r.Status == kv.Done {
		tx.writes = append(tx.writes, history.Item{Key: key, Deleted: true})
	}
}

// ReadRange scans one page. It notes a read of each of keys that the page covers, found or not.
func (tx *Tx) ReadRange(r kv.Range, keys []string) {
	var p kv.Page
	if p, tx.err = tx.Scan(tx.ctx, r); tx.err != nil {
		return
	}
	for _, key := range keys {
		onLaterPage := p.More && key > p.Items[len(p.Items)-1].Key
		if strings.HasPrefix(key, r.Prefix) && key > r.After && !onLaterPage {
			it := inproc.Find(p.Items, key)
			tx.reads = append(tx.reads, history.Item{Key: key, Value: string(it.Value), Version: uint64(it.Version)})
		}
	}
}
