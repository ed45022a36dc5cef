//go:build !early

package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/internal/matrix/bubble"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/txn"
)

// A drill is one client alone with mishaps that are chosen beforehand. A history can only show that
// a client said something false. A drill also shows that it said less than it knew.

// drillWrites sends writes whose sends meet a row of mishaps, the last of which repeats. It returns
// an error for the first outcome that is reported wrongly.
func drillWrites(w *bubble.Deployment, leader string) error {
	ctx := context.Background()
	for n := range 12 {
		var row, met []bubble.Mishap
		for range 1 + w.Rand.IntN(3) {
			row = append(row, pick(w.Rand, bubble.Served, bubble.Refused, bubble.Refused, bubble.RequestLost, bubble.ReplyLost, bubble.ReplyLost, bubble.ServerLost))
		}
		script := func(string, string) bubble.Mishap {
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

		right := !it.Exists()
		switch {
		case readErr != nil:
			return fmt.Errorf("nothing was broken, and yet: %w", readErr)
		case slices.Contains(met, bubble.Served):
			right = err == nil && r == kv.Result{Status: kv.Done, Version: it.Version}
		case slices.ContainsFunc(met, bubble.Mishap.Silent):
			right = errors.Is(err, kv.ErrUnknown)
		default:
			right = right && err != nil && !errors.Is(err, kv.ErrUnknown)
		}
		if !right {
			return fmt.Errorf("the sends of a write met %q, and its key is at version %d, but the client reports %s", met, it.Version, outcomeOf(r, err))
		}
	}
	return nil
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
func drawTxnSpec(w *bubble.Deployment, value string, keys []string, percent int) txnSpec {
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
func (s txnSpec) begin(ctx context.Context, store txn.Store) (*txn.Tx, error) {
	tx := txn.Begin(deleting{store.Moment(), s.deletes}, txn.Serializable)
	for _, key := range s.reads {
		if _, err := tx.Get(ctx, key); err != nil {
			return nil, err
		}
	}
	for _, key := range s.puts {
		if _, err := tx.Do(ctx, kv.Put(key, []byte(s.value))); err != nil {
			return nil, err
		}
	}
	return tx, nil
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

// readSnapshot names the embedded field of deleting, which has a method Moment.
type readSnapshot = txn.Moment

// deleting is a store for one transaction, to whose commit it adds deletions.
type deleting struct {
	readSnapshot
	keys []string
}

func (d deleting) Moment() txn.Moment { return d }

func (d deleting) Commit(ctx context.Context, t mvcc.Txn) (kv.Version, error) {
	t.Delete = append(t.Delete, d.keys...)
	return d.readSnapshot.Commit(ctx, t)
}

// commitDrill is two transactions that begin together. One request of the first's commit meets a
// mishap at every send. The second then commits undisturbed, among whatever the first has left.
type commitDrill struct {
	world         *bubble.Deployment
	hasty, calm   transactional // the clients of the first and of the second
	keys          []string
	first, second txnSpec
	plain         txnSpec // puts outside a transaction, between the two commits
	mishap        bubble.Mishap
	struck        string // the kind of request that met the mishap
}

// drillCommits runs drills on a key of each group. It leaves no transaction prepared.
func drillCommits(w *bubble.Deployment, hasty, calm transactional, drills int) error {
	keys := []string{"!"}
	for _, g := range w.Groups[1:] {
		keys = append(keys, g.From)
	}
	keys = append(keys, "~", "~~")[:3]

	ctx := context.Background()
	for i := range drills {
		d := &commitDrill{
			world: w, hasty: hasty, calm: calm, keys: keys,
			first: drawTxnSpec(w, "first", keys, 95), second: drawTxnSpec(w, "second", keys, 10),
			mishap: pick(w.Rand, bubble.Refused, bubble.RequestLost, bubble.ReplyLost),
		}
		if i == 0 && len(w.Groups) > 1 {
			d.first, d.mishap = txnSpec{value: "first", puts: keys}, bubble.Outage
		}
		if w.Rand.IntN(3) == 0 {
			d.plain = txnSpec{value: "plain", puts: pick(w.Rand, keys[1:], keys[1:], keys[:2])}
		}
		if err := d.run(ctx); err != nil {
			between := ""
			if len(d.plain.puts) > 0 {
				between = fmt.Sprintf(", then plain requests put %q", d.plain.puts)
			}
			return fmt.Errorf("one transaction %v (%s: %s)%s, then another %v: %w", d.first, d.struck, d.mishap, between, d.second, err)
		}
	}
	_, err := resetKeys(ctx, calm, keys)
	return err
}

// resetKeys writes each key, which ends every transaction that holds it. It returns the values.
func resetKeys(ctx context.Context, store kv.Store, keys []string) (map[string]string, error) {
	values := map[string]string{}
	for _, key := range keys {
		values[key] = "old"
		if _, err := store.Do(ctx, kv.Put(key, []byte("old"))); err != nil {
			return nil, err
		}
	}
	return values, nil
}

func (d *commitDrill) run(ctx context.Context) error {
	before, err := resetKeys(ctx, d.calm, d.keys)
	if err != nil {
		return err
	}
	second, err := d.second.begin(ctx, d.calm)
	if err != nil {
		return err
	}
	possible, err := d.commitFirst(ctx)
	if err != nil {
		return err
	}
	if d.world.Rand.IntN(4) == 0 {
		d.world.Abandon(pick(d.world.Rand, d.keys...))
	} else if d.world.Rand.IntN(4) == 0 {
		if err := d.scanThenGet(ctx); err != nil {
			return err
		}
	}

	for _, key := range d.plain.puts {
		if _, err := d.calm.Do(ctx, kv.Put(key, []byte(d.plain.value))); err != nil {
			return err
		}
	}

	_, err = second.Commit(ctx)
	_, conflict := errors.AsType[*mvcc.Conflict](err)
	if err != nil && !conflict {
		return err
	}
	got := map[string]string{}
	for _, key := range d.keys {
		it, err := d.calm.Get(ctx, key)
		if err != nil {
			return err
		}
		if it.Exists() {
			got[key] = string(it.Value)
		}
	}

	var expected []string
	for _, happened := range possible {
		want, overtaken := d.predict(happened, before)
		if conflict == overtaken && maps.Equal(want, got) {
			return nil
		}
		expected = append(expected, fmt.Sprintf("if the first %s, %s", map[bool]string{true: "has happened", false: "has not happened"}[happened], ending(overtaken, want)))
	}
	return fmt.Errorf("%s; but by what the first's client was told, we expected: %s", ending(conflict, got), strings.Join(expected, "; or "))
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
func (d *commitDrill) scanThenGet(ctx context.Context) error {
	for _, key := range slices.Backward(d.keys) {
		page, err := d.calm.Scan(ctx, kv.Range{Prefix: key, Limit: 1})
		if err != nil {
			return err
		}
		var listed kv.Version
		if len(page.Items) > 0 && page.Items[0].Key == key {
			listed = page.Items[0].Version
		}

		it, err := d.calm.Get(ctx, key)
		if err != nil {
			return err
		}
		if it.Version != listed {
			return fmt.Errorf("a scan shows %q at version %d, and then a get at version %d", key, listed, it.Version)
		}
	}
	return nil
}

// commitFirst commits the first transaction. It returns whether that has happened, by what its
// client says: true, false, or both.
func (d *commitDrill) commitFirst(ctx context.Context) (possible []bool, err error) {
	tx, err := d.first.begin(ctx, d.hasty)
	if err != nil {
		return nil, err
	}
	var identities []string
	victim := d.world.Rand.IntN(2*len(d.world.Groups) - 1)
	if d.world.Rand.IntN(2) == 0 { // the commit point or the next request: they leave the most behind
		victim = len(d.world.Groups) - d.world.Rand.IntN(2)
	}
	if d.mishap == bubble.Outage { // only the commit point has to be safe from a copy of a refused request
		victim = len(d.world.Groups) - 1
	}
	script := func(kind, identity string) bubble.Mishap {
		if !slices.Contains(identities, identity) {
			identities = append(identities, identity)
		}
		if slices.Index(identities, identity) != victim {
			return bubble.Served
		}
		d.struck = kind
		return d.mishap
	}
	d.world.Follow(script, func() { _, err = tx.Commit(ctx) })

	switch {
	case err == nil:
		return []bool{true}, nil
	case errors.Is(err, kv.ErrUnknown):
		decisive := d.struck == "POST /txn" || d.struck == bubble.CommitPoint
		if !decisive || d.mishap == bubble.Refused {
			return nil, fmt.Errorf("the client can know that nothing has happened, but says: %w", err)
		}
		if _, err := tx.Commit(ctx); !errors.Is(err, txn.ErrEnded) {
			return nil, fmt.Errorf("a commit that may have happened must end the transaction, but the error of another is %v", err)
		}
		return []bool{true, false}, nil
	case d.world.Rand.IntN(2) == 0:
		return []bool{false}, nil
	}
	if _, err := tx.Commit(ctx); err != nil {
		return nil, fmt.Errorf("nothing had happened, but another commit fails: %w", err)
	}
	return []bool{true}, nil
}

// predict returns how a map ends if the first transaction happened or not, and whether the second
// must then meet a conflict.
func (d *commitDrill) predict(happened bool, before map[string]string) (want map[string]string, overtaken bool) {
	want = maps.Clone(before)
	if happened {
		d.first.applyTo(want)
	}
	d.plain.applyTo(want)
	overtaken = slices.ContainsFunc(d.second.reads, func(key string) bool { return want[key] != before[key] })
	if !overtaken {
		d.second.applyTo(want)
	}
	return want, overtaken
}
