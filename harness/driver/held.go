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

	"zeyrho/harness/simdisk"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/durable"
	"zeyrho/steps/04-journal/queue"
)

// look is something that a store of step 04, or a node of step 05, has to do while its disk
// stands still. If the store does not, it panics with a violation: see need.
//
// The steps have tests of the same promises. The looks are here too because hunts and exercises
// need a cell that tells what went wrong, and a hunter must not run those tests.
type look struct {
	group   string // for -what
	checker string
	promise string
	do      func()
}

func looks() []look {
	return append(clusterLooks, []look{
		{"errors", "acknowledged", "nothing is acknowledged or shown before its own sync is over", safeFirst},
		{"errors", "told", "when a sync fails, everybody in the batch is told, and nobody is served any more", allTold},
		{"overload", "abandoned", "a client that gives up in the queue is not served, and is told that nothing has happened", notServed},
		{"overload", "late", "a client that has waited for too long in the queue is refused and not served", refusedLate},
		{"overload", "bounds", "what does not fit into the queue is refused at once", refusedAtOnce},
		{"sharing", "shared", "writes that come while the disk syncs share the next sync", sharedSync},
		{"sharing", "closed", "writes that are in the queue when the store closes are carried out", servedAtTheEnd},
	}...)
}

// finding is what came of a look.
type finding struct {
	Checker string `json:"checker"`
	OK      bool   `json:"ok"`
	Text    string `json:"text"`
}

// runHeld looks at a store whose disk stands still, at a gate. The first promise that is
// broken ends it: what goes wrong after that may be a consequence.
func runHeld(c config, out io.Writer) (broken error) {
	var findings []finding
	for _, l := range looks() {
		if l.group != c.what || broken != nil {
			continue
		}
		text := l.promise
		if broken = l.kept(); broken != nil {
			text = broken.Error()
		}
		findings = append(findings, finding{Checker: l.checker, OK: broken == nil, Text: text})
	}
	if len(findings) == 0 {
		return fmt.Errorf("driver held: nothing is called %q; there are errors, loop, overload and sharing", c.what)
	}
	return errors.Join(broken, json.NewEncoder(out).Encode(findings))
}

func (l look) kept() (err error) {
	defer witness(&err)
	l.do()
	return nil
}

// need ends a look if the store has not done what it had to.
func need(ok bool, format string, args ...any) {
	if !ok {
		panic(violated(format, args...))
	}
}

// held is a store on a disk whose syncs of files stop at a gate, once that is shut. So one
// can look at it at the very moment when nothing is safe yet.
type held struct {
	*durable.Store
	disk    *simdisk.Disk
	session session.ID
	shut    atomic.Bool
	arrived chan struct{} // a sync has come to the gate
	pass    chan struct{} // and is let through
}

// patient is a store whose queue lets everybody wait for as long as the test does.
var patient = durable.StoreConfig{Queue: queue.Config{Wait: time.Minute}}

// newGate returns the disk, with its gate, and no store on it.
func newGate() *held {
	h := &held{disk: simdisk.New(), arrived: make(chan struct{}), pass: make(chan struct{})}
	h.disk.Before = func(op simdisk.Op) {
		if op.Kind == simdisk.Sync && h.shut.Load() {
			h.arrived <- struct{}{}
			<-h.pass
		}
	}
	return h
}

func newHeld(c durable.StoreConfig) *held {
	h := newGate()
	e, err := durable.OpenEngine(h.disk, durable.Config{})
	need(err == nil, "a new store does not open: %v", err)
	h.Store = durable.NewStore(e, c)
	h.session, err = h.OpenSession(context.Background())
	need(err == nil, "a new store opens no session: %v", err)
	h.shut.Store(true)
	return h
}

// hold makes a store, asks for a first write, and waits until that is at the gate: whoever
// comes now has to wait in the queue.
func hold(c durable.StoreConfig) (h *held, first <-chan error) {
	h = newHeld(c)
	first = h.put("first", 1)
	h.sync()
	return h, first
}

// release lets everything through that waits, or will.
func (h *held) release() {
	h.shut.Store(false)
	h.pass <- struct{}{}
}

// put asks for a write, and returns where the answer will come.
func (h *held) put(key string, size int) <-chan error {
	return h.putAs(context.Background(), key, size)
}

func (h *held) putAs(ctx context.Context, key string, size int) <-chan error {
	return later(func() error {
		_, err := h.Do(ctx, kv.Put(key, make([]byte, size)))
		return err
	})
}

// crowd lets n writers come, and waits until they are in the queue.
func (h *held) crowd(ctx context.Context, n int) (answers []<-chan error) {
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

// vain is how long a look waits for what has to come at once.
const vain = 5 * time.Second

// sync waits for a sync to arrive at the gate.
func (h *held) sync() {
	select {
	case <-h.arrived:
	case <-time.After(vain):
		need(false, "no sync came for %v, although writes wait for one", vain)
	}
}

// queued waits until so many are in the queue.
func (h *held) queued(n int) {
	items, _ := h.Queued()
	for began := time.Now(); items != n && time.Since(began) < vain; items, _ = h.Queued() {
		time.Sleep(time.Millisecond)
	}
	need(items == n, "%d are in the queue, where %d ought to be", items, n)
}

// What clients were told, beside the errors of the store.
var (
	errDone   = errors.New("it is done")
	errSilent = fmt.Errorf("nothing, for %v", vain)
)

// answered waits for an answer.
func answered(answer <-chan error) error {
	select {
	case err := <-answer:
		return cmp.Or(err, errDone)
	case <-time.After(vain):
		return errSilent
	}
}

// served expects answers without an error.
func served(answers ...<-chan error) {
	for _, a := range answers {
		err := answered(a)
		need(err == errDone, "a write ought to be carried out, and its client was told: %v", err)
	}
}

// overloaded expects an answer that says that there is too much to do.
func overloaded(client string, answer <-chan error) {
	err := answered(answer)
	need(errors.Is(err, kv.ErrOverloaded), "%s ought to be refused, and was told: %v", client, err)
}

// early looks which requests are answered, or have a key that can be read, although no sync
// has made them safe. It gives them some time: what is not there by then may be missed, and
// is never blamed.
func (h *held) early(sync string, names []string, answers []<-chan error) {
	time.Sleep(20 * time.Millisecond)
	var known []string
	for i, name := range names {
		if len(answers[i]) > 0 || h.has(name) {
			known = append(known, name)
		}
	}
	need(known == nil, `a write was acknowledged, or shown, before it was safe. In order:
1. A client asks to put "first". The store writes it down, and the disk begins to sync.
2. During that sync, others ask: put "second", put "numbered", open a session.
3. %s
4. Yet these are answered already, or can be read: %s`, sync, strings.Join(known, ", "))
}

// has reports whether the store shows a key.
func (h *held) has(key string) bool {
	it, err := h.Get(context.Background(), key)
	return err == nil && it.Exists()
}

// found expects that keys which were acknowledged are there when the power has gone and come
// back.
func (h *held) found(keys ...string) {
	e, err := durable.OpenEngine(h.disk.After(nil), durable.Config{})
	need(err == nil, "the store does not open again: %v", err)
	for _, key := range keys {
		need(e.Get(key).Exists(), "%q was acknowledged, and is not there when the power has come back", key)
	}
}

func (h *held) close() {
	err := h.Close()
	need(err == nil, "the store does not close: %v", err)
}
