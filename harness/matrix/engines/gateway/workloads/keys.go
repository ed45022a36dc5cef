package workloads

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/matrix/engines/gateway"
	"zeyrho/harness/matrix/inproc"
	"zeyrho/harness/matrix/inproc/txns"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/reads"
	"zeyrho/steps/08-transactions/wire"
)

// urlKeys are keys that are easily spoilt on their way through a URL.
var urlKeys = []string{"..", "a", "ab", "b +%41?&", "b/../a", "ü"}

// useKeys has clients do everything they can to single keys in one group, each at its own
// read level. In step 08 they also change the same keys in transactions.
func useKeys(w *gateway.Deployment, c Config) {
	w.Open(drawSettings(w.Rand))
	nodes := strings.Split(w.Groups[0].At, ",")
	levels := []replication.Level{replication.Leader, replication.Leader, replication.Session, replication.Session, replication.Stale}
	if feature.Failover.In(c.Column) {
		levels[1] = reads.Linearizable
	}

	w.Disturb(c.Clients, func(n int) {
		first := w.Rand.IntN(len(nodes))
		at := strings.Join(slices.Concat(nodes[first:], nodes[:first]), ",")
		level := levels[n%len(levels)]
		kvClient := w.Client(at, level, drawPatience(w.Rand))
		recorder := w.Recorder.Client()
		u := inproc.NewWorker(w.Rand, n, urlKeys, inproc.Record(inproc.Local(kvClient, 0), recorder))
		u.Odd = true
		together := txns.Client{Store: wire.Client{Client: kvClient}, Recorder: recorder, Rand: w.Rand}
		mayTransact := feature.Transactions.In(c.Column) && level == replication.Leader

		keepAsking(w.Rand, c.Ops/c.Clients, func(ctx context.Context) {
			switch {
			case mayTransact && w.Rand.IntN(2) == 0:
				together.Transact(ctx, func(tx *txns.Tx) { changeSome(u, tx) })
			case w.Rand.IntN(3) == 0: // nothing overwrites this key, so the last scan shows whether it happened
				value := u.Value()
				u.Store(ctx, inproc.Put(fmt.Sprintf("only%d-%d", n, u.Asks), value))
			default:
				u.Note(u.Store(ctx, atLevel(u.Next(), level)))
			}
		})
	})

	w.CalmDown()
	last := w.Client(w.Groups[0].At, replication.Leader, client.Config{})
	ask := inproc.Record(inproc.Local(last, 0), w.Recorder.Client())
	for _, key := range urlKeys {
		ask(context.Background(), inproc.Get(key))
	}
	ask(context.Background(), inproc.Scan(""))
	ask(context.Background(), inproc.Put("last", "write"))
	err := firstViolation(func() { drillWrites(w, lastLeader(w)) })
	expectNil(w, "answers", err, "after every sequence of faults, the client reported the right outcome")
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
func changeSome(u *inproc.Worker, tx *txns.Tx) {
	for _, i := range u.Rand.Perm(len(u.Keys))[:1+u.Rand.IntN(3)] {
		key := u.Keys[i]
		switch u.Rand.IntN(4) {
		case 0:
			tx.Read(key)
		case 1:
			tx.Write(key, u.Value())
		case 2:
			tx.Read(key)
			tx.Write(key, u.Value())
		default:
			tx.Read(key)
			tx.Remove(key)
		}
	}
}
