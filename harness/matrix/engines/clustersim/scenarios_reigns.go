package clustersim

import (
	"time"

	"zeyrho/harness/rig/feature"
)

// shortReigns leaves logs in the shapes that a long reign smooths over: an epoch of a single entry,
// a change of members that nobody else has, an end that was acknowledged and has rotted.
func (g *generator) shortReigns() {
	g.cluster(3, 0)
	g.Work.Clients, g.Work.Rate, g.Work.Keys, g.Work.Size = 4, 30+g.rng.IntN(60), 3, 20
	g.Segment, g.Snapshot, g.Keep = 1<<20, int64(1+g.rng.IntN(8))<<10, 1+g.rng.IntN(50)
	g.Times = Times{WarmUp: Span(300 * ms), Faults: Span(8 * sec), Settle: Span(3 * sec), Live: Span(2 * sec)}

	if g.Seed%2 == 0 {
		g.rottenEnds()
		return
	}
	g.newcomers()
	for at := time.Duration(0); at < 6*sec; at += 2 * sec {
		g.replaceLeader(at)
		cutOff := Fault{Kind: Split, Node: self, Size: 1, For: Span(g.between(sec, 1800*ms))}
		cutOff.When = Trigger{Event: beginsToLead, Delay: Span(g.between(2*ms, 12*ms))}
		g.at(at, cutOff)
		g.at(at+sec, Fault{Kind: Takeover})
		if g.elects() {
			cutOff.When = Trigger{Event: changesMembers}
			g.at(at, cutOff)
		}
	}
}

// rottenEnds lets the end of a journal rot, now at a follower and now at a node that has just begun
// to lead, while the messages that made it the leader are still about.
func (g *generator) rottenEnds() {
	for at := time.Duration(0); at < 6*sec; at += 3 * sec {
		g.at(at+g.between(ms, 300*ms), Fault{Kind: RotEnd, Node: follower, For: Span(g.between(ms, 200*ms))})
		g.replaceLeader(at + sec)
		early := Trigger{Event: beginsToLead, Delay: Span(g.between(10*ms, 60*ms))}
		g.at(at+sec, Fault{Kind: RotEnd, Node: self, When: early, For: Span(g.between(ms, 30*ms))})
		g.at(at+sec, Fault{Kind: Repeat, When: Trigger{Event: g.acceptanceEvent()}, For: Span(g.between(100*ms, 300*ms))})
		g.at(at+2*sec, Fault{Kind: Takeover})
	}
}

// replaceLeader ends a reign in good order, in the way that the column has for it.
func (g *generator) replaceLeader(at time.Duration) {
	if g.elects() {
		g.at(at+ms, Fault{Kind: HandOver, Node: leader})
		return
	}
	g.at(at+ms, Fault{Kind: Takeover})
}

// acceptanceEvent returns the event by which a node is accepted as the leader.
func (g *generator) acceptanceEvent() string {
	switch {
	case feature.ControlPlane.In(g.Column):
		return sends + "Order (Lead)"
	case g.elects():
		return sends + "RequestVoteReply (VoteGranted)"
	}
	return sends + "AppendEntriesReply (Success)"
}
