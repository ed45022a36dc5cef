package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"time"

	"zeyrho/harness/matrix/driverout"
	"zeyrho/harness/rig/memdisk"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/durable"
	"zeyrho/steps/04-journal/queue"
)

// heldTest checks one promise that a store of step 04, or a node of step 05, must keep while its disk
// hangs. If the promise is broken, the test panics with a violation; see need.
//
// The steps have their own tests for these promises. Held tests exist as well because hunts and
// exercises need a cell that explains what went wrong, and a hunter must not run those tests.
type heldTest struct {
	group   string // the value of -what that selects it
	checker string
	promise string
	do      func()
}

func heldTests() []heldTest {
	return append(clusterHeldTests, []heldTest{
		{"errors", "acknowledged", "nothing is acknowledged or shown before its own sync has finished", safeFirst},
		{"errors", "told", "when a sync fails, every write in the batch gets an error, and no request is served afterwards", allTold},
		{"overload", "abandoned", "a client that gives up in the queue is told that nothing happened, and its write is dropped", notServed},
		{"overload", "late", "a client that has waited too long in the queue is refused, and its write is dropped", refusedLate},
		{"overload", "bounds", "a write that does not fit into the queue is refused at once", refusedAtOnce},
		{"sharing", "shared", "writes that arrive while the disk syncs share the next sync", sharedSync},
		{"sharing", "closed", "writes that are in the queue when the store closes are applied", servedAtTheEnd},
	}...)
}

// runHeld examines a store whose disk is held up at a gate. It stops at the first broken promise,
// because later failures may be mere consequences.
func runHeld(c config, out io.Writer) (broken error) {
	var findings driverout.Held
	for _, l := range heldTests() {
		if l.group != c.what || broken != nil {
			continue
		}
		text := l.promise
		if broken = l.kept(); broken != nil {
			text = broken.Error()
		}
		findings = append(findings, driverout.Finding{Checker: l.checker, OK: broken == nil, Text: text})
	}
	if len(findings) == 0 {
		return fmt.Errorf("driver held: nothing is called %q; there are errors, loop, overload and sharing", c.what)
	}
	return errors.Join(broken, json.NewEncoder(out).Encode(findings))
}

func (l heldTest) kept() (err error) {
	defer recoverViolation(&err)
	l.do()
	return nil
}

// gatedStore is a store on a disk with a gate. Once the gate is shut, every sync of a file stops there.
// That lets us examine the store at the very moment when nothing is safe yet.
type gatedStore struct {
	*durable.Store
	disk    *memdisk.Disk
	session session.ID
	shut    atomic.Bool
	arrived chan struct{} // signals that a sync has reached the gate
	pass    chan struct{} // lets that sync through
}

// patient configures a store whose queue lets clients wait for the whole test.
var patient = durable.StoreConfig{Queue: queue.Config{Wait: time.Minute}}

// newGate returns a disk with a gate, but no store on it yet.
func newGate() *gatedStore {
	h := &gatedStore{disk: memdisk.New(), arrived: make(chan struct{}), pass: make(chan struct{})}
	h.disk.Before = func(op memdisk.Op) {
		if op.Kind == memdisk.Sync && h.shut.Load() {
			h.arrived <- struct{}{}
			<-h.pass
		}
	}
	return h
}

func newGatedStore(c durable.StoreConfig) *gatedStore {
	h := newGate()
	e, err := durable.OpenEngine(h.disk, durable.Config{})
	need(err == nil, "a new store does not open: %v", err)
	h.Store = durable.NewStore(e, c)
	h.session, err = h.OpenSession(context.Background())
	need(err == nil, "a new store opens no session: %v", err)
	h.shut.Store(true)
	return h
}

// hold creates a store, starts a first write and returns once that write is at the gate. Any later
// write has to wait in the queue.
func hold(c durable.StoreConfig) (h *gatedStore, first <-chan error) {
	h = newGatedStore(c)
	first = h.put("first", 1)
	h.sync()
	return h, first
}

// release opens the gate for the waiting sync and all later ones.
func (h *gatedStore) release() {
	h.shut.Store(false)
	h.pass <- struct{}{}
}

// put starts a write and returns the channel for its answer.
func (h *gatedStore) put(key string, size int) <-chan error {
	return h.putAs(context.Background(), key, size)
}

func (h *gatedStore) putAs(ctx context.Context, key string, size int) <-chan error {
	return later(func() error {
		_, err := h.Do(ctx, kv.Put(key, make([]byte, size)))
		return err
	})
}

// crowd starts n writes and returns once they are all in the queue.
func (h *gatedStore) crowd(ctx context.Context, n int) (answers []<-chan error) {
	for i := range n {
		answers = append(answers, h.putAs(ctx, fmt.Sprintf("crowd-%d", i), 1))
	}
	h.queued(n)
	return answers
}

func later(ask func() error) <-chan error {
	answer := make(chan error, 1)
	go func() { answer <- ask() }()
	return answer
}

// waitLimit is how long a held test waits for something that should happen at once.
const waitLimit = 5 * time.Second

// sync waits for a sync to arrive at the gate.
func (h *gatedStore) sync() {
	select {
	case <-h.arrived:
	case <-time.After(waitLimit):
		need(false, "no sync came for %v, although writes are waiting for one", waitLimit)
	}
}

// queued waits until the queue holds n requests.
func (h *gatedStore) queued(n int) {
	items, _ := h.Queued()
	for began := time.Now(); items != n && time.Since(began) < waitLimit; items, _ = h.Queued() {
		time.Sleep(time.Millisecond)
	}
	need(items == n, "the queue holds %d requests, but should hold %d", items, n)
}

// Answers that a client may get, apart from the store's own errors.
var (
	errDone   = errors.New("it is done")
	errSilent = fmt.Errorf("nothing, for %v", waitLimit)
)

// answered waits for an answer.
func answered(answer <-chan error) error {
	select {
	case err := <-answer:
		return cmp.Or(err, errDone)
	case <-time.After(waitLimit):
		return errSilent
	}
}

// requireServed expects answers without an error.
func requireServed(answers ...<-chan error) {
	for _, a := range answers {
		err := answered(a)
		need(err == errDone, "a write should have succeeded, but its client was told: %v", err)
	}
}

// overloaded expects the answer kv.ErrOverloaded.
func overloaded(client string, answer <-chan error) {
	err := answered(answer)
	need(errors.Is(err, kv.ErrOverloaded), "%s should have been refused, but was told: %v", client, err)
}

// requireUnanswered checks that no request is answered, and none of their keys is readable, before a sync has
// made them safe. It waits only briefly, so it may miss a violation, but it never reports a false
// one.
func (h *gatedStore) requireUnanswered(sync string, names []string, answers []<-chan error) {
	time.Sleep(20 * time.Millisecond)
	var known []string
	for i, name := range names {
		if len(answers[i]) > 0 || h.has(name) {
			known = append(known, name)
		}
	}
	need(known == nil, `a write was acknowledged, or shown, before it was durable. In order:
1. A client asks to put "first". The store appends it to the journal, and the disk begins to sync.
2. During that sync, others ask: put "second", put "numbered", open a session.
3. %s
4. Yet these have already been answered, or can be read: %s`, sync, strings.Join(known, ", "))
}

// has reports whether the store shows a key.
func (h *gatedStore) has(key string) bool {
	it, err := h.Get(context.Background(), key)
	return err == nil && it.Exists()
}

// requireDurable checks that the acknowledged keys survive a power failure.
func (h *gatedStore) requireDurable(keys ...string) {
	e, err := durable.OpenEngine(h.disk.After(nil), durable.Config{})
	need(err == nil, "the store does not open again: %v", err)
	for _, key := range keys {
		need(e.Get(key).Exists(), "%q was acknowledged, but is gone after a power failure", key)
	}
}

func (h *gatedStore) close() {
	err := h.Close()
	need(err == nil, "the store does not close: %v", err)
}
