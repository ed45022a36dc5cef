//go:build !early

package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/matrix/engines/gateway"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/reads"
	"zeyrho/steps/08-transactions/wire"
)

// urlKeys are keys that are easily spoilt on their way through a URL.
var urlKeys = []string{"..", "a", "ab", "b +%41?&", "b/../a", "ü"}

// useKeys has clients do everything they can to single keys in one group, each at its own
// read level. In step 08 they also change the same keys in transactions.
func useKeys(w *gateway.Deployment, c config) {
	w.Open(drawSettings(w.Rand))
	nodes := strings.Split(w.Groups[0].At, ",")
	levels := []replication.Level{replication.Leader, replication.Leader, replication.Session, replication.Session, replication.Stale}
	if feature.Failover.In(c.column) {
		levels[1] = reads.Linearizable
	}

	w.Disturb(c.clients, func(n int) {
		first := w.Rand.IntN(len(nodes))
		at := strings.Join(slices.Concat(nodes[first:], nodes[:first]), ",")
		level := levels[n%len(levels)]
		kvClient := w.Client(at, level, drawPatience(w.Rand))
		recorder := w.Recorder.Client()
		u := &worker{rnd: w.Rand, n: n, keys: urlKeys, store: record(local(kvClient, 0), recorder), seen: map[string][]uint64{}, odd: true}
		together := &txnWorker{transactional: wire.Client{Client: kvClient}, recorder: recorder, rng: w.Rand}
		mayTransact := feature.Transactions.In(c.column) && level == replication.Leader

		keepAsking(w.Rand, c.ops/c.clients, func(ctx context.Context) {
			switch {
			case mayTransact && w.Rand.IntN(2) == 0:
				together.transact(ctx, u.changeSome)
			case w.Rand.IntN(3) == 0: // nothing overwrites this key, so the last scan shows whether it happened
				value := u.value()
				u.store(ctx, put(fmt.Sprintf("only%d-%d", n, u.asks), value))
			default:
				u.note(u.store(ctx, atLevel(u.next(), level)))
			}
		})
	})

	w.CalmDown()
	last := w.Client(w.Groups[0].At, replication.Leader, client.Config{})
	ask := record(local(last, 0), w.Recorder.Client())
	for _, key := range urlKeys {
		ask(context.Background(), get(key))
	}
	ask(context.Background(), scan(""))
	ask(context.Background(), put("last", "write"))
	err := firstViolation(func() { drillWrites(w, lastLeader(w)) })
	expectNil(w, "answers", err, "after every row of mishaps, the client said what it knew")
	w.Rest()
	if status, err := last.Status(context.Background()); err != nil || status["in_flight"] != 0.0 {
		w.Expect("rest", false, "the status must say that no request is in flight, but \"in_flight\" is %v (error: %v)", status["in_flight"], err)
	}
	askByHand(w, c)
}

// atLevel marks a read that is promised less than the latest state.
func atLevel(op history.Op, level replication.Level) history.Op {
	isRead := op.Kind == history.Get || op.Kind == history.Scan
	if isRead && (level == replication.Session || level == replication.Stale) {
		op.Level = string(level)
	}
	return op
}

// changeSome is a transaction that reads, writes or deletes each of a few keys.
func (u *worker) changeSome(tx *recordedTx) {
	for _, i := range u.rnd.Perm(len(u.keys))[:1+u.rnd.IntN(3)] {
		key := u.keys[i]
		switch u.rnd.IntN(4) {
		case 0:
			tx.read(key)
		case 1:
			tx.write(key, u.value())
		case 2:
			tx.read(key)
			tx.write(key, u.value())
		default:
			tx.read(key)
			tx.remove(key)
		}
	}
}

// remove deletes a key, and notes that if the key was there.
func (tx *recordedTx) remove(key string) {
	if tx.err != nil {
		return
	}
	var r kv.Result
	r, tx.err = tx.Do(tx.ctx, kv.Delete(key))
	if r.Status == kv.Done {
		tx.writes = append(tx.writes, history.Item{Key: key, Deleted: true})
	}
}
