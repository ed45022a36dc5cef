package raftrules

import (
	"slices"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
)

// This file asks whether a candidate's timeout is random. A busy machine makes a fixed timeout look random, but not
// a random one look fixed. So plain measurements are enough for a ✗, while a ✓ needs bounds that allow for any delay.

const (
	// alikeWithin is how much timeouts differ that are meant to be the same. A timer that is looked at every 10 ms needs that.
	alikeWithin = 15 * time.Millisecond
	// enoughAlike is how many timeouts must be alike, if they are three quarters of all, to rule out chance.
	enoughAlike = 14
	// maxTimeouts is how many are measured before the judge gives up.
	maxTimeouts = 24
)

// election says when a node has begun one.
type election struct {
	term int
	seen time.Time // when its request arrived

	// The last two times at which the node was asked for its term, and still had an earlier one. If it was held up,
	// it may reply once before its timer gets to run. So only the first shows that its timeout had not yet passed.
	notDue, notBegun time.Time
}

// timeouts holds the times from each of a candidate's elections to its next.
type timeouts struct {
	measured        []time.Duration
	atLeast, atMost []time.Duration
}

func (t *timeouts) add(from, to election) {
	t.measured = append(t.measured, to.seen.Sub(from.seen))
	t.atLeast = append(t.atLeast, to.notDue.Sub(from.seen))
	t.atMost = append(t.atMost, to.seen.Sub(from.notBegun))
}

// differ reports whether two timeouts were certainly longer than a third. One could be a timer's thread that did not run.
func (t *timeouts) differ() bool {
	longest := slices.Sorted(slices.Values(t.atLeast))
	return len(longest) > 2 && longest[len(longest)-2] > slices.Min(t.atMost)
}

// largestAlike returns the largest set of measured timeouts that are alike, in order.
func (t *timeouts) largestAlike() (alike []time.Duration) {
	sorted := slices.Sorted(slices.Values(t.measured))
	for i, shortest := range sorted {
		end, _ := slices.BinarySearch(sorted, shortest+alikeWithin)
		if end-i > len(alike) {
			alike = sorted[i:end]
		}
	}
	return alike
}

// askTimeoutIsRandom loses every request for a vote, so that the node begins one election after another.
func askTimeoutIsRandom(c *conversation) {
	c.startForElection()
	late := c.dispatchHeartbeat()
	c.showLaterTerm()
	c.recordNote(c.nodeID, "is asked for its term again and again, with a heartbeat of an earlier term")

	var all timeouts
	last := c.timeNextElection(election{term: c.term, notDue: c.started, notBegun: c.started}, late)
	for range maxTimeouts {
		next := c.timeNextElection(last, late)
		all.add(last, next)
		c.recordNote(c.nodeID, "has begun this election %d ms after the one before", next.seen.Sub(last.seen).Milliseconds())
		if all.differ() {
			return
		}
		alike := all.largestAlike()
		isFixed := len(alike) >= enoughAlike && 4*len(alike) >= 3*len(all.measured)
		c.require(!isFixed, "got no votes, and %d times out of %d began its next election after the same time, about %d ms",
			len(alike), len(all.measured), alike[len(alike)/2].Round(10*time.Millisecond).Milliseconds())
		last = next
	}
	const tooClose = "your node's timeouts differ by no more than this machine's delays"
	c.skipUnlessApplicable(!c.AnyRaft, tooClose)
	c.end(Unknown, "%s. Either it is busy, or they are not drawn from a range of at least 150 ms", tooClose)
}

// timeNextElection waits for the election after last. Meanwhile it asks for the node's term with late, a message of
// a term that is over, which changes nothing.
func (c *conversation) timeNextElection(last election, late *raftwatch.Call) election {
	next, began := last, time.Now()
	happened := c.happensWithin(maxWait, func(m *call) bool {
		c.skipIfLeadsUnelected(m)
		if m.isKind(raftwatch.RequestVote) && m.Term > last.term {
			next.term, next.seen = m.Term, m.received
			return true
		}
		if m != nil {
			return false
		}
		now := time.Now()
		if c.peekTerm(late) <= last.term {
			next.notDue, next.notBegun = next.notBegun, now
		}
		return false
	})
	if !happened {
		c.endIfHeldUp(began, time.Now(), "began no election")
	}
	c.skipUnlessPrerequisite(happened, "a candidate that begins another election, although a deposed leader writes to it")
	return next
}

// peekTerm returns the term with which the node refuses late. The transcript shows only a try that goes wrong.
func (c *conversation) peekTerm(late *raftwatch.Call) int {
	a := c.postRaw(late.From, late.Message) // without a reply, there is no body to read
	if r, err := late.ReadReply([]byte(a.Text)); err == nil && r.Term > late.Term {
		return r.Term
	}
	return c.deliverToNode(late.Duplicate()).Term
}
