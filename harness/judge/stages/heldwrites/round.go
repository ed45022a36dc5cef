package heldwrites

import (
	"fmt"
	"slices"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/history"
)

const (
	// largestRound is the number of cases that may share a hold. Each has two connections.
	largestRound = 56
	// timeToAct is what a node gets for requests whose arrival no message shows. It is well below any election timeout.
	timeToAct = 40 * time.Millisecond
)

// round is the cases that share one hold.
type round struct {
	fault  fault
	prefix string // of all its keys
	cases  []*testCase
}

// hold stops one kind of message, from the time when it is made.
type hold interface {
	// await returns those of the writes that have come as far as that message.
	await(writes calls) calls
	// release lets messages pass again.
	release()
	// deliverStragglers delivers the messages that are late or repeated.
	deliverStragglers()
}

// newRounds adds a case for each choice, and groups the cases by their fault.
func (t *test) newRounds(choices []choice) (rounds []round) {
	for _, f := range t.design.faults() {
		own := slices.DeleteFunc(slices.Clone(choices), func(c choice) bool { return c.fault != f })
		for some := range slices.Chunk(own, largestRound) {
			t.roundCount++
			r := round{fault: f, prefix: fmt.Sprintf("%s%d-", keyPrefix, t.roundCount)}
			for i, c := range some {
				r.cases = append(r.cases, &testCase{choice: c, key: fmt.Sprintf("%s%02d", r.prefix, i)})
			}
			t.cases = append(t.cases, r.cases...)
			rounds = append(rounds, r)
		}
	}
	return rounds
}

// runRound runs the cases of r, and reads their keys back.
func (t *test) runRound(r round) {
	sideBySide(t, r.cases, func(c *testCase) {
		if c.origin == fromLog {
			t.prepare(c)
		} else if !t.design.sendsSnapshots { // it has been prepared, but the nodes caught up without one
			c.origin = fromLog
		}
		t.makeRequests(c)
		t.R.Rec.Event(history.Event{Kind: caseEvent, Code: c.key, Text: c.choice.String()})
	})
	t.FindLeader()
	for _, c := range t.injectFault(r) {
		if c.second.isSent.Load() {
			t.reached = append(t.reached, c.choice)
		}
	}
	sideBySide(t, r.cases, t.settle)
	t.readBack(r.prefix, r.cases)
}

// injectFault sends the writes of r, holds them, sends their rivals, and ends the hold. It returns the cases
// whose write was held at the right message.
func (t *test) injectFault(r round) (held []*testCase) {
	t.R.RecordFault(rig.NodeName(t.Leader), fmt.Sprintf("for each write of a key %sNN, %s", r.prefix, r.fault))
	h := t.newHold(r.fault)
	var writes, rivals calls
	for _, c := range r.cases {
		t.start(c.first, t.route(c.writeAt)...)
		writes = append(writes, c.first)
	}
	came := h.await(writes)
	held = slices.DeleteFunc(slices.Clone(r.cases), func(c *testCase) bool { return !slices.Contains(came, c.first) || !c.isHeld() })

	var forSuccessor []*testCase
	for _, c := range r.cases {
		if c.rivalAt == atOther && r.fault.fate.endsTerm() {
			forSuccessor = append(forSuccessor, c)
		} else {
			rivals = append(rivals, t.startRival(c, t.route(c.rivalAt)...))
		}
	}
	t.R.HoldsWithin(time.Second, rivals.areSent)
	t.R.HoldsWithin(timeToAct, rivals.haveEnded)

	if !r.fault.fate.endsTerm() {
		h.release()
	} else if !t.changeLeader(r.fault.fate, h, forSuccessor) {
		held = nil
	}
	t.awaitAnswers(slices.Concat(writes, rivals))
	h.deliverStragglers()
	return held
}

func (t *test) newHold(f fault) hold {
	if t.design.isReadable {
		return t.holdMessages(f)
	}
	return t.holdLinks(f)
}

// isHeld reports whether the client of c has seen what it must, if the write has come as far as its message.
func (c *testCase) isHeld() bool {
	switch {
	case c.fault.message == commitNotice && c.first.hasEnded.Load():
		return outcomeOf(c.first.reply).isSettled()
	case c.fault.message.isForwarded(): // the hold has counted them, and a follower may give up at once
		return true
	}
	return c.first.isSent.Load() && !c.first.hasEnded.Load()
}

// route returns the nodes that a client asks in turn. If followers serve, their 503 is final: a second copy would
// hide that the first has happened.
func (t *test) route(first node) []int {
	follower, _ := t.Followers()
	switch {
	case first == atLeader:
		return []int{t.Leader}
	case t.design.refuses:
		return []int{follower, t.Leader}
	}
	return []int{follower}
}

func (t *test) startRival(c *testCase, nodes ...int) *call {
	if c.rival.isNext { // a session has one write at a time
		c.first.giveUp()
	}
	t.start(c.second, nodes...)
	return c.second
}

// awaitAnswers waits as long as a client does, and then gives up.
func (t *test) awaitAnswers(all calls) {
	t.R.HoldsWithin(rig.ClientTimeout, all.haveEnded)
	for _, c := range all {
		c.giveUp()
	}
}

func (t *test) readBack(prefix string, cases []*testCase) {
	items := t.list(prefix)
	for _, c := range cases {
		t.compare(c, items)
	}
	t.exitIfFailed()
}
