package workloads

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/matrix/engines/gateway"
	"zeyrho/harness/matrix/inproc/txns"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/txn"
)

// A drill is one client alone with mishaps that are chosen beforehand. A history can only show that
// a client said something false. A drill also shows that it said less than it knew.

// drillWrites sends writes whose sends meet a row of mishaps, the last of which repeats. Each outcome
// must be reported rightly.
func drillWrites(w *gateway.Deployment, leader string) {
	ctx := context.Background()
	for n := range 12 {
		var row, met []gateway.Mishap
		for range 1 + w.Rand.IntN(3) {
			row = append(row, pick(w.Rand, gateway.Served, gateway.Refused, gateway.Refused, gateway.RequestLost, gateway.ReplyLost, gateway.ReplyLost, gateway.ServerLost))
		}
		script := func(string, string) gateway.Mishap {
			met = append(met, row[min(len(met), len(row)-1)])
			return met[len(met)-1]
		}

		key := fmt.Sprint("drill", n)
		kvClient := w.Client(leader, replication.Leader, client.Config{Attempts: 1 + w.Rand.IntN(3), Backoff: time.Millisecond})
		var r kv.Result
		var err error
		w.Follow(script, func() { r, err = kvClient.Do(ctx, kv.Put(key, nil).IfVersion(0)) })
		it, readErr := kvClient.Get(ctx, key)
		kvClient.Close()
		need(readErr == nil, "no fault was active, but: %w", readErr)

		right := !it.Exists()
		switch {
		case slices.Contains(met, gateway.Served):
			right = err == nil && r == kv.Result{Status: kv.Done, Version: it.Version}
		case slices.ContainsFunc(met, gateway.Mishap.Silent):
			right = errors.Is(err, kv.ErrUnknown)
		default:
			right = right && err != nil && !errors.Is(err, kv.ErrUnknown)
		}
		need(right, "the sends of a write met %q, and its key is at version %d, but the client reports %s", met, it.Version, outcomeOf(r, err))
	}
}

// txnSpec describes a transaction. It deletes without reading, as a request by hand can.
type txnSpec struct {
	value                string
	reads, puts, deletes []string
}

func (s txnSpec) String() string {
	return fmt.Sprintf("reads %q, puts %q and deletes %q", s.reads, s.puts, s.deletes)
}

// drawTxnSpec draws a transaction that puts a key and reads another and does something more to each
// key that it does not put, with the given odds.
func drawTxnSpec(w *gateway.Deployment, value string, keys []string, percent int) txnSpec {
	order := w.Rand.Perm(len(keys))
	s := txnSpec{value: value, reads: []string{keys[order[0]]}, puts: []string{keys[order[1]]}}
	for _, key := range keys {
		if key != s.puts[0] && w.Rand.IntN(100) < percent {
			list := pick(w.Rand, &s.reads, &s.puts, &s.puts, &s.deletes, &s.deletes)
			*list = append(*list, key)
		}
	}
	return s
}

// begin does everything but commit.
func (s txnSpec) begin(ctx context.Context, store txn.Store) *txn.Tx {
	tx := txn.Begin(deleting{store.ReadSnapshot(), s.deletes}, txn.Serializable)
	for _, key := range s.reads {
		_, err := tx.Get(ctx, key)
		must(err)
	}
	s.putInto(ctx, tx)
	return tx
}

// putInto does the puts of s.
func (s txnSpec) putInto(ctx context.Context, store kv.Store) {
	for _, key := range s.puts {
		_, err := store.Do(ctx, kv.Put(key, []byte(s.value)))
		must(err)
	}
}

// applyTo does to a map what the transaction does to a store.
func (s txnSpec) applyTo(values map[string]string) {
	for _, key := range s.puts {
		values[key] = s.value
	}
	for _, key := range s.deletes {
		delete(values, key)
	}
}

// readSnapshot names the embedded field of deleting, which has a method ReadSnapshot.
type readSnapshot = txn.ReadSnapshot

// deleting is a store for one transaction, to whose commit it adds deletions.
type deleting struct {
	readSnapshot
	keys []string
}

func (d deleting) ReadSnapshot() txn.ReadSnapshot { return d }

func (d deleting) Commit(ctx context.Context, t mvcc.Txn) (kv.Version, error) {
	t.Delete = append(t.Delete, d.keys...)
	return d.readSnapshot.Commit(ctx, t)
}

// commitDrill is two transactions that begin together. One request of the first's commit meets a
// mishap at every send. The second then commits undisturbed, among whatever the first has left.
type commitDrill struct {
	world         *gateway.Deployment
	hasty, calm   txns.Store // the clients of the first and of the second
	keys          []string
	first, second txnSpec
	reset         txnSpec // puts every key beforehand, which ends every transaction that holds one
	plain         txnSpec // puts outside a transaction, between the two commits
	mishap        gateway.Mishap
	struck        string // the kind of request that met the mishap
}

// drillCommits runs drills on a key of each group. It leaves no transaction prepared.
func drillCommits(w *gateway.Deployment, hasty, calm txns.Store, drills int) error {
	keys := []string{"!"}
	for _, g := range w.Groups[1:] {
		keys = append(keys, g.From)
	}
	keys = append(keys, "~", "~~")[:3]

	ctx, reset := context.Background(), txnSpec{value: "old", puts: keys}
	for i := range drills {
		d := &commitDrill{
			world: w, hasty: hasty, calm: calm, keys: keys, reset: reset,
			first: drawTxnSpec(w, "first", keys, 95), second: drawTxnSpec(w, "second", keys, 10),
			mishap: pick(w.Rand, gateway.Refused, gateway.RequestLost, gateway.ReplyLost),
		}
		if i == 0 && len(w.Groups) > 1 {
			d.first, d.mishap = txnSpec{value: "first", puts: keys}, gateway.Outage
		}
		if w.Rand.IntN(3) == 0 {
			d.plain = txnSpec{value: "plain", puts: pick(w.Rand, keys[1:], keys[1:], keys[:2])}
		}
		if err := firstViolation(func() { d.run(ctx) }); err != nil {
			between := ""
			if len(d.plain.puts) > 0 {
				between = fmt.Sprintf(", then plain requests put %q", d.plain.puts)
			}
			return fmt.Errorf("one transaction %v (%s: %s)%s, then another %v: %w", d.first, d.struck, d.mishap, between, d.second, err)
		}
	}
	return firstViolation(func() { reset.putInto(ctx, calm) })
}

func (d *commitDrill) run(ctx context.Context) {
	d.reset.putInto(ctx, d.calm)
	second := d.second.begin(ctx, d.calm)
	possible := d.commitFirst(ctx)
	if d.world.Rand.IntN(4) == 0 {
		d.world.Abandon(pick(d.world.Rand, d.keys...))
	} else if d.world.Rand.IntN(4) == 0 {
		d.scanThenGet(ctx)
	}
	d.plain.putInto(ctx, d.calm)

	_, err := second.Commit(ctx)
	_, conflict := errors.AsType[*mvcc.Conflict](err)
	need(err == nil || conflict, "%w", err)
	got := map[string]string{}
	for _, key := range d.keys {
		it, err := d.calm.Get(ctx, key)
		must(err)
		if it.Exists() {
			got[key] = string(it.Value)
		}
	}

	var expected []string
	for _, happened := range possible {
		want, overtaken := d.predict(happened)
		if conflict == overtaken && maps.Equal(want, got) {
			return
		}
		expected = append(expected, fmt.Sprintf("if the first %s, %s", map[bool]string{true: "has happened", false: "has not happened"}[happened], ending(overtaken, want)))
	}
	need(false, "%s; but by what the first's client was told, we expected: %s", ending(conflict, got), strings.Join(expected, "; or "))
}

// ending puts the end of a commitDrill into words.
func ending(conflict bool, values map[string]string) string {
	if conflict {
		return "the second meets a conflict and the store holds " + listValues(values)
	}
	return "the second commits and the store holds " + listValues(values)
}

// scanThenGet checks that a scan waits for a transaction in doubt, as a get does. Nobody else writes,
// so the two must agree. The last key comes first: its group is the least likely to be the primary.
func (d *commitDrill) scanThenGet(ctx context.Context) {
	for _, key := range slices.Backward(d.keys) {
		page, err := d.calm.Scan(ctx, kv.Range{Prefix: key, Limit: 1})
		must(err)
		var listed kv.Version
		if len(page.Items) > 0 && page.Items[0].Key == key {
			listed = page.Items[0].Version
		}

		it, err := d.calm.Get(ctx, key)
		must(err)
		need(it.Version == listed, "a scan shows %q at version %d, and then a get at version %d", key, listed, it.Version)
	}
}

// commitFirst commits the first transaction. It returns whether that has happened, by what its
// client says: true, false, or both.
func (d *commitDrill) commitFirst(ctx context.Context) (possible []bool) {
	tx := d.first.begin(ctx, d.hasty)
	var identities []string
	victim := d.world.Rand.IntN(2*len(d.world.Groups) - 1)
	if d.world.Rand.IntN(2) == 0 { // the commit point or the next request: they leave the most behind
		victim = len(d.world.Groups) - d.world.Rand.IntN(2)
	}
	if d.mishap == gateway.Outage { // only the commit point has to be safe from a copy of a refused request
		victim = len(d.world.Groups) - 1
	}
	script := func(kind, identity string) gateway.Mishap {
		if !slices.Contains(identities, identity) {
			identities = append(identities, identity)
		}
		if slices.Index(identities, identity) != victim {
			return gateway.Served
		}
		d.struck = kind
		return d.mishap
	}
	var err error
	d.world.Follow(script, func() { _, err = tx.Commit(ctx) })

	switch {
	case err == nil:
		return []bool{true}
	case errors.Is(err, kv.ErrUnknown):
		decisive := d.struck == "POST /txn" || d.struck == gateway.CommitPoint
		need(decisive && d.mishap != gateway.Refused, "the client can know that nothing has happened, but says: %w", err)
		_, err = tx.Commit(ctx)
		need(errors.Is(err, txn.ErrEnded), "a commit that may have happened must end the transaction, but the error of another is %v", err)
		return []bool{true, false}
	case d.world.Rand.IntN(2) == 0:
		return []bool{false}
	}
	_, err = tx.Commit(ctx)
	need(err == nil, "nothing had happened, but another commit fails: %w", err)
	return []bool{true}
}

// predict returns how a map ends if the first transaction happened or not, and whether the second
// must then meet a conflict.
func (d *commitDrill) predict(happened bool) (want map[string]string, overtaken bool) {
	want = map[string]string{}
	d.reset.applyTo(want)
	if happened {
		d.first.applyTo(want)
	}
	d.plain.applyTo(want)
	overtaken = slices.ContainsFunc(d.second.reads, func(key string) bool { return want[key] != d.reset.value })
	if !overtaken {
		d.second.applyTo(want)
	}
	return want, overtaken
}
