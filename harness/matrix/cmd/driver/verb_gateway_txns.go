//go:build !early

package main

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"zeyrho/harness/matrix/engines/gateway"
	"zeyrho/harness/rig/history"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/08-transactions/txn"
)

// The keys of useLists and useAccounts, in order. Any but the first may be a border.
var (
	listKeys    = []string{"a", "ab", "b", "b0", "b1", "ba", "c", "ü"}
	accountKeys = []string{"acct-", "acct-0", "acct-1", "acct-10", "acct-2"}
)

// listRanges are the ranges that are scanned. Each can hold a key; no write could end a prepare on
// a range that cannot.
var listRanges = []kv.Range{
	{}, {Prefix: "a"}, {Prefix: "b"}, {After: "ab"}, {After: "b0"},
	{Prefix: "a", After: "ab"}, {Prefix: "b", After: "ab"}, {Prefix: "b", After: "b0"},
}

// useLists has clients append to lists and read them, with and without transactions.
func useLists(w *gateway.Deployment, c config) {
	look := func(u *txnWorker, ctx context.Context) {
		u.appendAlone(ctx, pick(w.Rand, listKeys...)) // the faults may have let no other append through
		u.transact(ctx, func(tx *recordedTx) { tx.readRange(kv.Range{}, listKeys) })
	}
	useGroups(w, c, listKeys, (*txnWorker).touchLists, look)
}

// useAccounts has clients move money and add it up.
func useAccounts(w *gateway.Deployment, c config) {
	useGroups(w, c, accountKeys, (*txnWorker).touchAccounts, (*txnWorker).audit)
}

// useGroups has clients work on keys that lie in up to three groups. When the faults are over, one
// client looks at everything, and then tries transactions of every shape, and commits with mishaps.
func useGroups(w *gateway.Deployment, c config, keys []string, work, look func(*txnWorker, context.Context)) {
	settings := drawGroups(w.Rand, keys)
	w.Open(settings)
	dial := func(patience client.Config) *txnWorker {
		u := &txnWorker{transactional: w.GroupsClient(patience), recorder: w.Recorder.Client(), rng: w.Rand}
		if len(w.Groups) == 1 {
			u.transactional = w.LeaderClient(w.Groups[0].At, patience)
		}
		return u
	}
	w.Disturb(c.clients, func(int) {
		u := dial(drawPatience(w.Rand))
		keepAsking(w.Rand, c.ops/c.clients, func(ctx context.Context) { work(u, ctx) })
	})

	w.CalmDown()
	last := dial(client.Config{})
	ctx, cancel := context.WithTimeout(context.Background(), stormLasts)
	defer cancel()
	look(last, ctx)
	w.Lift("mvcc.maxWritten") // from here on, a read snapshot must outlast the few writes of others
	err := firstViolation(func() { tryShapes(w, c, last, keys) })
	if !expectNil(w, "model", err, "transactions of every shape did what they do to a map") {
		return
	}
	drills := 4
	if len(w.Groups) == 3 && settings.Nodes == 1 { // the most can go wrong here, at the least cost
		drills = 30
	}
	hasty := dial(client.Config{Attempts: 4, Backoff: time.Millisecond})
	if !expectNil(w, "model", drillCommits(w, hasty, last, drills), "commits that met a mishap did all or nothing, and said which") {
		return
	}
	w.Rest()
	askByHand(w, c)
}

// touchLists does one thing to the lists.
func (u *txnWorker) touchLists(ctx context.Context) {
	key := pick(u.rng, listKeys...)
	switch u.rng.IntN(8) {
	case 0, 1:
		record(local(u, 0), u.recorder)(ctx, get(key))
	case 2:
		u.appendAlone(ctx, key)
	case 3:
		u.scanLists(ctx)
	case 4, 5: // a key that the scan does not find is a list that is still empty
		r := pick(u.rng, listRanges...)
		r.Limit = u.rng.IntN(4)
		appends := u.rng.IntN(3) > 0
		u.transact(ctx, func(tx *recordedTx) {
			tx.readRange(r, listKeys)
			if appends {
				tx.write(key, u.longer(tx.read(key)))
			}
		})
	default:
		some := u.rng.Perm(len(listKeys))[:2+u.rng.IntN(3)]
		u.transact(ctx, func(tx *recordedTx) {
			for _, i := range some {
				if old := tx.read(listKeys[i]); u.rng.IntN(3) > 0 {
					tx.write(listKeys[i], u.longer(old))
				}
			}
		})
	}
}

// longer returns list with one more number, which nobody else appends.
func (u *txnWorker) longer(list string) string {
	return strings.TrimSpace(fmt.Sprint(list, " ", u.rng.Uint32()))
}

// appendAlone appends with a get and a conditional put. Together they are a transaction on one key.
func (u *txnWorker) appendAlone(ctx context.Context, key string) {
	call := u.recorder.Begin(history.Op{Kind: history.Txn})
	old, err := u.Get(ctx, key)
	if err != nil {
		call.End(answerError(err))
		return
	}
	list := u.longer(string(old.Value))
	a := answerResult(u.Do(ctx, kv.Put(key, []byte(list)).IfVersion(old.Version)))
	a.Items = []history.Item{{Key: key, Value: string(old.Value), Version: uint64(old.Version)}}
	a.Writes = []history.Item{{Key: key, Value: list}}
	call.End(a)
}

// scanLists scans everything outside a transaction. It records the page as a transaction that reads
// every list, because a page must show one state of the store.
func (u *txnWorker) scanLists(ctx context.Context) {
	call := u.recorder.Begin(history.Op{Kind: history.Txn})
	plain := &recordedTx{ctx: ctx, Store: u}
	plain.readRange(kv.Range{}, listKeys)
	a := answerResult(kv.Result{Status: kv.Done}, plain.err)
	a.Items = plain.reads
	call.End(a)
}

// itemIn returns what a page says about key.
func itemIn(p kv.Page, key string) kv.Item {
	if i := slices.IndexFunc(p.Items, func(it kv.Item) bool { return it.Key == key }); i >= 0 {
		return p.Items[i]
	}
	return kv.Item{Key: key}
}

// readRange scans one page. It notes a read of each of keys that the page covers, found or not.
func (tx *recordedTx) readRange(r kv.Range, keys []string) {
	var p kv.Page
	if p, tx.err = tx.Scan(tx.ctx, r); tx.err != nil {
		return
	}
	for _, key := range keys {
		onLaterPage := p.More && key > p.Items[len(p.Items)-1].Key
		if strings.HasPrefix(key, r.Prefix) && key > r.After && !onLaterPage {
			it := itemIn(p, key)
			tx.reads = append(tx.reads, history.Item{Key: key, Value: string(it.Value), Version: uint64(it.Version)})
		}
	}
}

// touchAccounts moves money or adds it up. An account that holds nothing is deleted, so keys come
// and go, and a group's part of a transaction is often a delete alone.
func (u *txnWorker) touchAccounts(ctx context.Context) {
	if u.rng.IntN(3) == 0 {
		pick(u.rng, u.audit, u.scanAccounts)(ctx)
		return
	}
	order := u.rng.Perm(len(accountKeys))
	from, to := accountKeys[order[0]], accountKeys[order[1]]
	u.transact(ctx, func(tx *recordedTx) {
		had, _ := strconv.Atoi(tx.read(from)) // an absent account holds 0
		other, _ := strconv.Atoi(tx.read(to))
		amount := pick(u.rng, had, 1+u.rng.IntN(100))
		tx.setBalance(from, had-amount)
		tx.setBalance(to, other+amount)
	})
}

func (tx *recordedTx) setBalance(key string, balance int) {
	if balance == 0 {
		tx.remove(key)
	} else {
		tx.write(key, strconv.Itoa(balance))
	}
}

// audit reads all accounts in one transaction, page by page, and records that as one scan.
func (u *txnWorker) audit(ctx context.Context) {
	call := u.recorder.Begin(scan("acct-"))
	a := history.Answer{Outcome: history.OK, Status: history.Done}
	_, err := txn.Run(ctx, u, pick(u.rng, txn.Serializable, txn.Snapshot), func(tx kv.Store) error {
		a.Items = nil
		for r := (kv.Range{Prefix: "acct-", Limit: u.rng.IntN(4)}); ; {
			p, err := tx.Scan(ctx, r)
			for _, it := range p.Items {
				a.Items = append(a.Items, history.Item{Key: it.Key, Value: string(it.Value), Version: uint64(it.Version)})
				r.After = it.Key
			}
			if err != nil || !p.More {
				return err
			}
		}
	})
	if err != nil {
		a = answerError(err)
	}
	call.End(a)
}
