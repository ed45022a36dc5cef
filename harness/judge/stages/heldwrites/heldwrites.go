// Package heldwrites is the test held-writes. It checks that a write takes effect at most once, and as its
// answer says, whatever happens to its messages.
//
// A case (table.go) holds a write at one of the messages that it causes, lets a rival touch its key, and gives the message
// a fate. The cases with the same message and fate share a round (round.go), each on keys of its own. No case
// has an expectation: the model (model.go) and the checkers of every test decide.
package heldwrites

import (
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/fixture"
	"zeyrho/harness/judge/pairwise"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/raft/wiretap"
	"zeyrho/harness/judge/requests"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// Checker is the name under which the test records what it has seen itself.
const Checker = "writes"

// keyPrefix begins the keys of all cases.
const keyPrefix = "case-"

// Target is three running nodes of a store that has sessions.
type Target struct {
	*rig.Cluster
	Store       fixture.Store
	Tap         *wiretap.Network // nil if the messages cannot be read
	FindLeader  func()           // sets Cluster.Leader, even if followers answer as if they led
	MayHaveTxns bool
}

// test is one run.
type test struct {
	Target
	design   design
	client   *curl.Client
	sessions sessionPool
	traffic  traffic
	failed   atomic.Bool

	insisting sync.Mutex // held while a retry goes round the nodes: many at once would load the machine

	roundCount     int
	cases          []*testCase
	reached        []choice
	hasHeldMessage bool
}

// Run runs cases with every pair of the table's values. It leaves their keys in a snapshot, for the test's ending.
func Run(target Target) {
	t := &test{
		Target:   target,
		client:   curl.OneShot().Recording(target.R.Requests),
		sessions: sessionPool{idle: map[requests.Form][]requests.Request{}},
		traffic:  traffic{installed: map[int]bool{}, accepted: map[int]raftwatch.Position{}},
	}
	if t.Tap != nil {
		stop := t.traffic.listen(t.Tap)
		defer stop()
	}
	t.learnDesign()
	t.R.Rec.Phase("faults")
	t.cover()
	t.readBack(keyPrefix, t.cases)
	t.cutLog()
	t.recordEvidence()
}

// learnDesign watches the store take a transaction, and a write at a follower.
func (t *test) learnDesign() {
	t.design = design{isReadable: t.Tap != nil, sendsSnapshots: true} // until prepareBySnapshot sees none
	if t.MayHaveTxns {
		a, ok := t.ask(requests.Request{Verb: requests.Put, InTxn: true, Key: "in-a-txn", Value: "x"}.HTTP())
		t.design.hasTxns = ok && a.OK()
	}
	t.exitIfFailed()

	const attempts = 3 // during an election, a follower that forwards refuses too
	for range attempts {
		t.askFollower()
		if !t.design.refuses {
			return
		}
	}
}

// askFollower sends a follower a write, and notes whether it refuses or forwards it.
func (t *test) askFollower() {
	t.FindLeader()
	t.R.Sleep(100 * time.Millisecond) // the slower follower learns who leads
	follower, _ := t.Followers()
	t.traffic.locked(func() { t.traffic.forwarded = 0 })
	a := t.R.Curl(requests.PutOf("at-a-follower", "x").HTTP(), t.Node(follower).Addr)
	t.design.refuses = a.HasStatus(http.StatusServiceUnavailable)
	t.traffic.locked(func() { t.design.forwards = a.OK() && t.traffic.forwarded > 0 })
}

// cover runs cases until every pair is reached. A stray election may spoil a round, and a message may not have room
// for all its writes. So it goes on with the pairs that are left, unless hardly any case was reached.
// A leader that batches may leave half of them each time, so only an attempt that does worse is a setback.
func (t *test) cover() {
	const maxSetbacks = 3
	for setbacks := 0; setbacks < maxSetbacks; {
		choices := t.design.table().Complete(t.R.Rand, t.reached)
		firstNew := len(t.cases)
		rounds := t.newRounds(choices)
		t.prepareBySnapshot(slicesx.Filter(t.cases[firstNew:], func(c *testCase) bool { return c.origin == fromSnapshot }))

		before := len(t.reached)
		for _, r := range rounds {
			t.runRound(r)
		}
		gained := len(t.reached) - before
		if gained == len(choices) || gained < len(choices)/4 {
			return
		}
		if 2*gained < len(choices) {
			setbacks++
		}
	}
}

// prepareBySnapshot prepares cases. Then each node in turn falls so far behind that a snapshot replaces its state.
func (t *test) prepareBySnapshot(cases []*testCase) {
	if len(cases) == 0 {
		return
	}
	sideBySide(t, cases, t.prepare)
	t.FindLeader()
	t.traffic.locked(func() { clear(t.traffic.installed) })
	a, b := t.Followers()
	for _, n := range []int{a, b, t.Leader} {
		t.Node(n).KillAsFault("kill -9; it is restarted when it needs a snapshot")
		t.AwaitLeader()
		t.cutLog()
		t.Start(n)
		if t.design.isReadable && !t.R.HoldsWithin(rig.ClientTimeout, t.traffic.shows(func() bool { return t.traffic.installed[n] })) {
			t.design.sendsSnapshots = false
			return
		}
	}
}

// cutLog makes so many entries that the pages would take a snapshot.
func (t *test) cutLog() {
	const keys = 16
	var writes []curl.Request
	for i := range fixture.WritesForCut {
		writes = append(writes, requests.PutOf(fmt.Sprint("filler-", i%keys), fmt.Sprint(t.R.Rand.Uint32())).HTTP())
	}
	before := t.traffic.lastIndex()
	sideBySide(t, writes, func(q curl.Request) { t.require(q) })
	for _, q := range writes { // writes that come at once may share an entry
		if t.design.isReadable && t.traffic.lastIndex()-before < len(writes) {
			t.require(q)
		}
	}
	t.exitIfFailed()
}

// recordEvidence records how much of the table has come about.
func (t *test) recordEvidence() {
	possible, missed := t.design.table().Count(t.reached)
	for _, e := range pairwise.Events(possible, missed) {
		t.R.Rec.Event(e)
	}
	recordUntested := func(what string) { t.R.Rec.Event(history.Event{Kind: cause.Untested, Text: what}) }
	switch {
	case len(t.reached) == 0 && !t.hasHeldMessage:
		t.R.Rec.Event(history.Event{Kind: history.Trouble, Text: "this test needs a situation that never arose: a write waits for a message that is held"})
	case !t.design.isReadable:
		recordUntested("the judge cannot read your nodes' messages, so it held whole links, no message came late or twice, and it cannot tell whether a snapshot was sent")
	case len(missed) > 0:
		recordUntested("some writes were not seen in the message that was held, or their leader was not elected again")
	}
	if !t.design.sendsSnapshots {
		recordUntested(fmt.Sprintf("a node that had missed %d writes got no snapshot, so no write was known to meet a key that came in one", fixture.WritesForCut))
	}
	t.R.Expect(Checker, true, "the model explains all %d cases", len(t.cases))
}

// fail records the first wrong answer. Any goroutine may call it.
func (t *test) fail(e history.Event, text string) {
	if t.failed.Swap(true) || t.R.Ctx.Err() != nil {
		return
	}
	e.Kind, e.Node, e.Text = history.Broken, Checker, text
	t.R.Rec.Event(e)
}

func (t *test) exitIfFailed() {
	t.R.ExitIfAborted()
	if t.failed.Load() {
		t.R.Abort()
	}
}
