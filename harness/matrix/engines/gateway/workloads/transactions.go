package workloads

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"zeyrho/harness/matrix/engines/gateway"
	"zeyrho/harness/matrix/inproc"
	"zeyrho/harness/matrix/inproc/txns"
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

// txnWorker is a client with the transactions of these workloads.
type txnWorker struct{ txns.Client }

func newTxnWorker(w *gateway.Deployment, store txns.Store) *txnWorker {
	return &txnWorker{txns.Client{Store: store, Recorder: w.Recorder.Client(), Rand: w.Rand}}
}

// useLists has clients append to lists and read them, with and without transactions.
func useLists(w *gateway.Deployment, c Config) {
	look := func(u *txnWorker, ctx context.Context) {
		u.appendAlone(ctx, pick(w.Rand, listKeys...)) // the faults may have let no other append through
		u.Transact(ctx, func(tx *txns.Tx) { tx.ReadRange(kv.Range{}, listKeys) })
	}
	useGroups(w, c, listKeys, (*txnWorker).touchLists, look)
}

// useAccounts has clients move money and add it up.
func useAccounts(w *gateway.Deployment, c Config) {
	useGroups(w, c, accountKeys, (*txnWorker).touchAccounts, (*txnWorker).audit)
}

// useGroups has clients work on keys that lie in up to three groups. When the faults are over, one
// client looks at everything, and then tries transactions of every shape, and commits with mishaps.
func useGroups(w *gateway.Deployment, c Config, keys []string, work, look func(*txnWorker, context.Context)) {
	settings := drawGroups(w.Rand, keys)
	w.Open(settings)
	dial := func(patience client.Config) *txnWorker {
		u := newTxnWorker(w, w.GroupsClient(patience))
		if len(w.Groups) == 1 {
			u.Store = w.LeaderClient(w.Groups[0].At, patience)
		}
		return u
	}
	w.Disturb(c.Clients, func(int) {
		u := dial(drawPatience(w.Rand))
		keepAsking(w.Rand, c.Ops/c.Clients, func(ctx context.Context) { work(u, ctx) })
	})

	w.CalmDown()
	last := dial(client.Config{})
	ctx, cancel := context.WithTimeout(context.Background(), stormLasts)
	defer cancel()
	look(last, ctx)
	w.Lift("mvcc.maxWritten") // from here on, a read snapshot must outlast the few writes of others
	err := firstViolation(func() { tryShapes(w, c, last, keys) })
	if !expectNil(w, "model", err, "transactions of every shape matched the model") {
		return
	}
	drills := 4
	if len(w.Groups) == 3 && settings.Nodes == 1 { // the most can go wrong here, at the least cost
		drills = 30
	}
	hasty := dial(client.Config{Attempts: 4, Backoff: time.Millisecond})
	if !expectNil(w, "model", drillCommits(w, hasty, last, drills), "commits that hit a fault were atomic, and reported the right outcome") {
		return
	}
	w.Rest()
	askByHand(w, c)
}

// touchLists does one thing to the lists.
func (u *txnWorker) touchLists(ctx context.Context) {
	key := pick(u.Rand, listKeys...)
	switch u.Rand.IntN(8) {
	case 0, 1:
		inproc.Record(inproc.Local(u, 0), u.Recorder)(ctx, inproc.Get(key))
	case 2:
		u.appendAlone(ctx, key)
	case 3:
		u.scanLists(ctx)
	case 4, 5: // a key that the scan does not find is a list that is still empty
		r := pick(u.Rand, listRanges...)
		r.Limit = u.Rand.IntN(4)
		appends := u.Rand.IntN(3) > 0
		u.Transact(ctx, func(tx *txns.Tx) {
			tx.ReadRange(r, listKeys)
			if appends {
				tx.Write(key, u.longer(tx.Read(key)))
			}
		})
	default:
		some := u.Rand.Perm(len(listKeys))[:2+u.Rand.IntN(3)]
		u.Transact(ctx, func(tx *txns.Tx) {
			for _, i := range some {
				if old := tx.Read(listKeys[i]); u.Rand.IntN(3) > 0 {
					tx.Write(listKeys[i], u.longer(old))
				}
			}
		})
	}
}

// longer returns list with one more number, which nobody else appends.
func (u *txnWorker) longer(list string) string {
	return strings.TrimSpace(fmt.Sprint(list, " ", u.Rand.Uint32()))
}

// appendAlone appends with a get and a conditional put. Together they are a transaction on one key.
func (u *txnWorker) appendAlone(ctx context.Context, key string) {
	call := u.Recorder.Begin(history.Op{Kind: history.Txn})
	old, err := u.Get(ctx, key)
	if err != nil {
		call.End(inproc.AnswerError(err))
		return
	}
	list := u.longer(string(old.Value))
	a := inproc.AnswerResult(u.Do(ctx, kv.Put(key, []byte(list)).IfVersion(old.Version)))
	a.Items = []history.Item{{Key: key, Value: string(old.Value), Version: uint64(old.Version)}}
	a.Writes = []history.Item{{Key: key, Value: list}}
	call.End(a)
}

func (u *txnWorker) scanLists(ctx context.Context) { u.ScanAlone(ctx, listKeys) }

// touchAccounts moves money or adds it up. An account that holds nothing is deleted, so keys come
// and go, and a group's part of a transaction is often a delete alone.
func (u *txnWorker) touchAccounts(ctx context.Context) {
	if u.Rand.IntN(3) == 0 {
		pick(u.Rand, u.audit, u.ScanAccounts)(ctx)
		return
	}
	order := u.Rand.Perm(len(accountKeys))
	from, to := accountKeys[order[0]], accountKeys[order[1]]
	u.Transact(ctx, func(tx *txns.Tx) {
		had, _ := strconv.Atoi(tx.Read(from)) // an absent account holds 0
		other, _ := strconv.Atoi(tx.Read(to))
		amount := pick(u.Rand, had, 1+u.Rand.IntN(100))
		setBalance(tx, from, had-amount)
		setBalance(tx, to, other+amount)
	})
}

func setBalance(tx *txns.Tx, key string, balance int) {
	if balance == 0 {
		tx.Remove(key)
	} else {
		tx.Write(key, strconv.Itoa(balance))
	}
}

// audit reads all accounts in one transaction, page by page, and records that as one scan.
func (u *txnWorker) audit(ctx context.Context) {
	call := u.Recorder.Begin(inproc.Scan("acct-"))
	a := history.Answer{Outcome: history.OK, Status: history.Done}
	_, err := txn.Run(ctx, u, pick(u.Rand, txn.Serializable, txn.Snapshot), func(tx kv.Store) error {
		a.Items = nil
		for r := (kv.Range{Prefix: "acct-", Limit: u.Rand.IntN(4)}); ; {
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
		a = inproc.AnswerError(err)
	}
	call.End(a)
}
