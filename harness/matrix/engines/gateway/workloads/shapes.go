package workloads

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"zeyrho/harness/matrix/engines/gateway"
	"zeyrho/harness/matrix/inproc"
	"zeyrho/harness/matrix/inproc/txns"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/txn"
)

// oddValues are values that JSON does not carry as they are.
var oddValues = []string{"", "", "v", "\xff\x00", `"\n\`, "<ü>\u2028", "\x01\x02\x03\x04\x05\x06", `{"base64":"AA=="}`}

// shapes is one client that tries transactions of every shape, alone and undisturbed. So there is
// only one right answer to each request, and a plain map knows it.
type shapes struct {
	ctx       context.Context
	store     txns.Store
	rng       *rand.Rand
	keys      []string
	truth     map[string]string // what the store holds
	narrative []string          // what has been done since the store was last compared with truth
}

// deleteAll deletes keys, which are all that the store holds. That ends every transaction that is
// still prepared: it stays until somebody needs one of its keys. Some hold only the gap after a key,
// so the first key in each gap is deleted, too.
func deleteAll(ctx context.Context, store kv.Store, keys []string) error {
	for _, key := range keys {
		for _, key := range []string{key, key + "\x00"} {
			if _, err := store.Do(ctx, kv.Delete(key)); err != nil {
				return fmt.Errorf("no fault was active, but: %w", err)
			}
		}
	}
	return nil
}

// tryShapes deletes keys and then uses them at random, until an answer is wrong.
func tryShapes(w *gateway.Deployment, c Config, store txns.Store, keys []string) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	s := &shapes{ctx: ctx, store: store, rng: w.Rand, keys: keys, truth: map[string]string{}}
	must(deleteAll(ctx, store, keys))
	if c.triesFixedCases() {
		must(errors.Join(firstViolation(s.tryLimits), firstViolation(s.tryPhantom), firstViolation(s.tryRefusal)))
	}
	for range 12 {
		s.narrative = []string{"the store holds " + listValues(s.truth)}
		err := firstViolation(s.transact)
		need(err == nil, "%s: %w", strings.Join(s.narrative, "; "), err)
	}
}

// tryLimits commits transactions that are too large, by their keys and by their bytes.
func (s *shapes) tryLimits() {
	for keys, value := range map[int][]byte{mvcc.MaxKeys + 1: nil, 1: make([]byte, kv.MaxValue)} {
		tx := txn.Begin(s.store, txn.Serializable)
		for i := range keys {
			_, err := tx.Do(s.ctx, kv.Put(fmt.Sprint("~", i), value))
			must(err)
		}
		_, err := tx.Commit(s.ctx)
		need(errors.Is(err, mvcc.ErrTooLarge), "a transaction with %d keys of %d bytes is too large, but its commit %s", keys, len(value), afterCommit(err))
	}
}

// tryPhantom lets a key appear after the last key of a scan that has reached its end. It leaves the
// store empty again.
func (s *shapes) tryPhantom() {
	const seen, phantom = "~", "~~"
	must(s.put(s.store, s.truth, seen))
	tx, view := txn.Begin(s.store, txn.Serializable), maps.Clone(s.truth)
	must(errors.Join(s.scan(tx, view, kv.Range{Prefix: seen}), s.put(tx, view, seen), s.put(s.store, s.truth, phantom)))

	_, err := tx.Commit(s.ctx)
	_, conflict := errors.AsType[*mvcc.Conflict](err)
	need(conflict, "%q has appeared at the end of a range that a transaction scanned, but its commit %s", phantom, afterCommit(err))
	must(errors.Join(s.remove(s.store, s.truth, seen), s.remove(s.store, s.truth, phantom)))
}

// tryRefusal lets a transaction give up after it has read two keys, which another changes in between.
// Its reason must rest on one state of the store. It leaves the store empty again.
func (s *shapes) tryRefusal() {
	first, last := s.keys[0], s.keys[len(s.keys)-1]
	both := mvcc.Txn{Put: map[string]mvcc.Value{first: {}, last: {}}}
	change := sync.OnceValues(func() (kv.Version, error) { return s.store.ReadSnapshot().Commit(s.ctx, both) })
	whole, half := errors.New("it saw all or nothing of the change"), errors.New("it saw half of the change")

	_, err := txn.Run(s.ctx, s.store, txn.Serializable, func(tx kv.Store) error {
		early, earlyErr := tx.Get(s.ctx, first)
		_, changeErr := change()
		late, lateErr := tx.Get(s.ctx, last)
		if early.Exists() != late.Exists() {
			return cmp.Or(earlyErr, changeErr, lateErr, half)
		}
		return cmp.Or(earlyErr, changeErr, lateErr, whole)
	})
	need(errors.Is(err, whole), "a transaction reads %q and %q while another puts both, and gives up; its reason must rest on one state of the store, but is: %v", first, last, err)
	must(deleteAll(s.ctx, s.store, []string{first, last}))
}

func (s *shapes) tell(format string, args ...any) {
	s.narrative = append(s.narrative, fmt.Sprintf(format, args...))
}

// transact runs one transaction and checks what it leaves. Sometimes another client changes a key
// before it commits.
func (s *shapes) transact() {
	level := pick(s.rng, txn.Serializable, txn.Snapshot)
	s.tell("begin %s", map[txn.Level]string{txn.Serializable: "serializable", txn.Snapshot: "snapshot"}[level])
	store := watched{s.store.ReadSnapshot(), map[string]kv.Version{}}
	tx := txn.Begin(store, level)
	view := maps.Clone(s.truth)
	for range s.rng.IntN(7) {
		must(s.step(tx, view))
	}

	if s.rng.IntN(2) == 0 { // with short pages, the transaction's own writes lie at their edges
		must(s.scan(tx, view, kv.Range{Limit: 1 + s.rng.IntN(2)}))
	}

	overtaken := s.rng.IntN(4) == 0
	if overtaken {
		s.overtake(tx, view)
	}
	store.checkConditions(tx, level)
	s.tell("commit")
	_, err := tx.Commit(s.ctx)
	_, conflict := errors.AsType[*mvcc.Conflict](err)
	if overtaken {
		need(conflict, "expected a conflict, got the error %v", err)
	} else {
		must(err)
		s.truth = view
	}
	s.checkEnded(tx)
	must(errors.Join(s.scan(s.store, s.truth, kv.Range{}), s.scan(s.store, s.truth, s.someRange())))
}

// checkEnded checks that every operation of tx says that it has ended.
func (s *shapes) checkEnded(tx *txn.Tx) {
	_, getErr := tx.Get(s.ctx, s.keys[0])
	_, scanErr := tx.Scan(s.ctx, kv.Range{})
	_, putErr := tx.Do(s.ctx, kv.Put(s.keys[0], nil))
	_, commitErr := tx.Commit(s.ctx)
	names := []string{"get", "scan", "put", "second commit"}
	for i, err := range []error{getErr, scanErr, putErr, commitErr} {
		need(errors.Is(err, txn.ErrEnded), "a %s must say that the transaction has ended, but its error is %v", names[i], err)
	}
}

// watched is a store for one transaction. It notes which keys that reads, at which versions.
type watched struct {
	readSnapshot
	read map[string]kv.Version
}

func (w watched) ReadSnapshot() txn.ReadSnapshot { return w }

func (w watched) Get(ctx context.Context, key string) (kv.Item, error) {
	it, err := w.readSnapshot.Get(ctx, key)
	if err == nil {
		w.read[key] = it.Version
	}
	return it, err
}

// checkConditions checks that a commit of tx depends on each key that it has read. At
// the level Snapshot, that need hold only for the keys that it writes.
func (w watched) checkConditions(tx *txn.Tx, level txn.Level) {
	t := tx.CommitRequest()
	for _, key := range slices.Sorted(maps.Keys(w.read)) {
		_, puts := t.Put[key]
		version, checked := t.If[key]
		matters := level == txn.Serializable || puts || slices.Contains(t.Delete, key)
		need(checked || !matters, "the transaction has read %q, but its commit would not check that key", key)
		need(!checked || version == w.read[key], "the transaction has read %q at version %d, but its commit would check for version %d", key, w.read[key], version)
	}
}

// overtake lets tx write a key it has read, then changes that key and its neighbour from
// outside. The transaction must go on seeing the neighbour as it was.
func (s *shapes) overtake(tx *txn.Tx, view map[string]string) {
	const key, neighbour = "~", "~~" // not among s.keys, and no border lies between them
	must(errors.Join(s.get(tx, view, key), s.put(tx, view, key)))

	s.tell("outside the transaction")
	change := s.put
	if _, exists := s.truth[key]; exists && s.rng.IntN(2) == 0 {
		change = s.remove
	}
	must(errors.Join(change(s.store, s.truth, key), change(s.store, s.truth, neighbour)))
	s.tell("inside again")
	must(s.get(tx, view, neighbour))
}

// step does one thing to store, which must hold want.
func (s *shapes) step(store kv.Store, want map[string]string) error {
	key := pick(s.rng, s.keys...)
	switch s.rng.IntN(8) {
	case 0:
		return s.get(store, want, key)
	case 1, 2, 3:
		return s.put(store, want, key)
	case 4:
		return s.remove(store, want, key)
	case 5: // the first page that the store sends has nothing left on it
		if len(want) > 0 {
			key = slices.Min(slices.Collect(maps.Keys(want)))
		}
		if !slices.Contains(s.keys, key) {
			return nil
		}
		return errors.Join(s.remove(store, want, key), s.scan(store, want, kv.Range{Limit: 1}))
	default:
		return s.scan(store, want, s.someRange())
	}
}

func (s *shapes) someRange() kv.Range {
	return kv.Range{Prefix: pick(s.rng, "", pick(s.rng, s.keys...)), After: pick(s.rng, "", pick(s.rng, s.keys...)), Limit: s.rng.IntN(4)}
}

func (s *shapes) get(store kv.Store, want map[string]string, key string) error {
	s.tell("get %q", key)
	it, err := store.Get(s.ctx, key)
	if value, exists := want[key]; err == nil && (it.Exists() != exists || string(it.Value) != value) {
		return fmt.Errorf("got %q (exists: %v), expected %q (exists: %v)", it.Value, it.Exists(), value, exists)
	}
	inproc.Scribble(it.Value)
	return err
}

// put writes an odd value, sometimes on condition that the key is absent.
func (s *shapes) put(store kv.Store, want map[string]string, key string) error {
	value := pick(s.rng, oddValues...)
	c, status := kv.Put(key, []byte(value)), kv.Done
	s.tell("put %q %q", key, value)
	if slices.Contains(s.keys, key) && s.rng.IntN(4) == 0 {
		s.tell("(if it is absent)")
		c = c.IfVersion(0)
		if _, exists := want[key]; exists {
			status = kv.Conflict
		}
	}
	if status == kv.Done {
		want[key] = value
	}
	return s.do(store, c, status)
}

func (s *shapes) remove(store kv.Store, want map[string]string, key string) error {
	s.tell("delete %q", key)
	status := kv.NotFound
	if _, exists := want[key]; exists {
		status = kv.Done
	}
	delete(want, key)
	return s.do(store, kv.Delete(key), status)
}

func (s *shapes) do(store kv.Store, c kv.Command, want kv.Status) error {
	r, err := store.Do(s.ctx, c)
	inproc.Scribble(c.Value)
	if err == nil && r.Status != want {
		return fmt.Errorf("got the status %v, expected %v", r.Status, want)
	}
	return err
}

// scan reads all pages of r. A page may be short, and the last may be empty.
func (s *shapes) scan(store kv.Store, want map[string]string, r kv.Range) error {
	s.tell("scan %q after %q, %d at a time", r.Prefix, r.After, r.Max())
	var expected, got []string
	for _, key := range slices.Sorted(maps.Keys(want)) {
		if strings.HasPrefix(key, r.Prefix) && key > r.After {
			expected = append(expected, key+"="+want[key])
		}
	}
	for more := true; more && len(got) <= len(expected); {
		p, err := store.Scan(s.ctx, r)
		if err != nil {
			return err
		}
		if len(p.Items) > r.Max() || p.More && len(p.Items) == 0 {
			return fmt.Errorf("got a page of %d keys (more: %v)", len(p.Items), p.More)
		}
		for _, it := range p.Items {
			got = append(got, it.Key+"="+string(it.Value))
			r.After = it.Key
			inproc.Scribble(it.Value)
		}
		more = p.More
	}
	if !slices.Equal(got, expected) {
		return fmt.Errorf("got %q, expected %q", got, expected)
	}
	return nil
}

// afterCommit says what became of a commit that ended with err.
func afterCommit(err error) string {
	if err == nil {
		return "succeeds"
	}
	return "fails with: " + err.Error()
}
