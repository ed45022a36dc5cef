// Package frame answers: what happens before and after the story of every test?
//
// A story is about one thing, but most real bugs need two, such as a large value and a restart. So the seed
// draws whatever a story does not need (draw.go), and every story has the same ending (ending.go).
//
// The frame judges little by itself. Its requests go into the run's history like all others, and the checkers of
// every test see them there.
package frame

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/cause"
	"zeyrho/harness/internal/curl"
	"zeyrho/harness/internal/judge/requests"
	"zeyrho/harness/internal/rig"
)

// Checker is the name under which the frame records what it has seen itself.
const Checker = "frame"

// Store is a running store: one server, a cluster, or several groups.
type Store interface {
	// Ask sends q to one node after another, until it gets a definite answer or time is up. Several goroutines
	// may call it at once.
	Ask(q curl.Request) curl.Reply
	// Restart kills every running node and starts it again.
	Restart()
	// FailPower is Restart, as a power failure if the test and this machine allow it. It also repairs the network.
	// It reports whether the test goes on.
	FailPower() bool
}

// Features says what a test may demand of a store, apart from plain reads and writes.
type Features struct {
	Sessions bool
	Txns     bool // the store may still refuse them
	Large    bool // large values, and megabytes of them
	Sharded  bool // a list needs a prefix, and a key may be frozen or locked
}

// Frame is the frame of one run.
type Frame struct {
	r        *rig.Run
	store    Store
	features Features
	draws    draws
	rng      *rand.Rand
	formRNG  *rand.Rand // chooses among the forms of requests, so that a new form changes no other draw

	values   atomic.Int64 // how many have been made up
	sessions sync.Map     // the names of those that it has opened
	offered  sync.Map     // the paths at which askIfOffered has worked
	failed   atomic.Bool  // nothing more is sent
}

// New returns the frame for a run of a test. Its draws depend only on the seed and the test's name.
func New(r *rig.Run, store Store, features Features, test string) *Frame {
	const stream, formStream = 1000, 2000 // so that the story's own draws stay the same, whatever the frame draws
	offset := offsetOf(test)
	rng := rand.New(rand.NewPCG(r.Seed, stream+offset))
	return &Frame{
		r: r, store: store, features: features, draws: drawsFor(r.Seed+offset, features, rng),
		rng: rng, formRNG: rand.New(rand.NewPCG(r.Seed, formStream+offset)),
	}
}

// Failed reports whether the frame has got a wrong answer, or none.
func (f *Frame) Failed() bool { return f.failed.Load() || f.r.Ctx.Err() != nil }

// ask sends q, and reports whether the answer is definite. If it is not, the frame fails.
func (f *Frame) ask(q curl.Request) (a curl.Reply, ok bool) {
	if f.Failed() {
		return a, false
	}
	a = f.store.Ask(q)
	if !a.IsDefinite() {
		f.fail(rig.LateIfIndefinite(a, time.Now(), history.Event{Code: CauseOf(a)}), q, a, "an answer, since nothing is broken")
	}
	return a, a.IsDefinite()
}

// askIfOffered is ask for a POST that a store may lack. Once it has worked, it must go on working. ok is false
// unless it has.
func (f *Frame) askIfOffered(q curl.Request) (a curl.Reply, ok bool) {
	a, ok = f.ask(q)
	if ok && a.OK() {
		f.offered.Store(q.Path, true)
		return a, true
	}
	if _, hasWorked := f.offered.Load(q.Path); ok && hasWorked {
		f.fail(history.Event{}, q, a, "a success, as earlier in this test")
	}
	return a, false
}

// write sends a write that no store may refuse. The history's checkers judge whether a condition held.
// It returns the version that the write has got, or 0.
func (f *Frame) write(w requests.Request) (version int) {
	q := w.HTTP()
	a, ok := f.ask(q)
	switch {
	case ok && a.OK() && a.Version() > 0:
		return int(a.Version())
	case !ok, a.StatusCode == http.StatusNotFound && q.Method == http.MethodDelete:
	case a.StatusCode == http.StatusPreconditionFailed && w.Condition != requests.Always:
	case w.InTxn:
		f.fail(history.Event{Code: CauseOf(a)}, q, a, "200 OK, and a version")
	default:
		f.fail(history.Event{Code: CauseOf(a)}, q, a, fmt.Sprintf("204 No Content, and an ETag. A key is any text, and a value is up to 1 MiB of bytes; this one has %d", len(q.Body)))
	}
	return 0
}

// CauseOf returns the cause that a wrong answer shows by its status alone, or "".
func CauseOf(a curl.Reply) string {
	switch {
	case a.Err != nil:
		return ""
	case a.StatusCode == http.StatusServiceUnavailable:
		return cause.Unavailable
	case a.StatusCode == http.StatusGone:
		return cause.SessionForgotten
	}
	return ""
}

// fail records the first wrong answer.
func (f *Frame) fail(e history.Event, q curl.Request, a curl.Reply, expected string) {
	if f.r.Ctx.Err() != nil || f.failed.Swap(true) {
		return
	}
	e.Node = Checker
	f.r.RecordObservation(e, false, "asked:      %s\nanswered:   %s\nexpected:   %s", q.String(), a.String(), expected)
}
