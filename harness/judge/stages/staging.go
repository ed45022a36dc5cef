package stages

import (
	"errors"
	"sync/atomic"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/raft/wiretap"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/history"
)

// This file stages the moments that the scripts of raft.go need, message by message. A moment
// that does not come about makes the run inconclusive. For a store whose messages cannot be read, each
// function falls back on its twin in staging_bytes.go, and the script records an untested part.

// messagesReadable reports whether the harness understands what the nodes say to each other.
func messagesReadable(c *rig.Cluster) bool { return tap(c) != nil && tap(c).MessagesReadable() }

// requireTraffic ends the run if the links have carried nothing. Cutting them would prove nothing.
func requireTraffic(c *rig.Cluster) {
	for link := range c.Links {
		if bytesSent(c, link.From, link.To) > 0 {
			return
		}
	}
	c.R.Must(errors.New("no traffic went through the links between your nodes, so the harness cannot cut them. A node must reach the others at the addresses in PEERS, and nowhere else"))
}

// awaitMoment waits for a moment of a script, and reports whether it came. If it did not, the script still
// goes on, because the store may have broken a guarantee on the way.
func awaitMoment(c *rig.Cluster, moment string, came func() bool) bool {
	hasCome := c.R.HoldsWithin(c.R.WaitLimit(), came)
	if !hasCome {
		recordMissedMoment(c.R, moment)
	}
	return hasCome
}

func recordMissedMoment(r *rig.Run, moment string) {
	r.Rec.Event(history.Event{Kind: history.Trouble, Text: "this test needs a situation that never arose: " + moment})
}

// watchForMessage overhears the messages from now on, for one that shows that a moment has come. It returns a
// function that reports whether the moment is known not to have come. Only one watch can be kept at a time.
func watchForMessage(c *rig.Cluster, shows func(*raftwatch.Call, raftwatch.Reply) bool) (missed func() bool) {
	shown := func() *raftwatch.Call { return nil }
	if messagesReadable(c) {
		shown = testbed.WatchFor(tap(c), shows)
	}
	return func() bool { return messagesReadable(c) && shown() == nil }
}

// recordUntestedIfUnreadable records an untested part if the messages cannot be read, so that the judge cannot tell whether what
// has happened.
func recordUntestedIfUnreadable(c *rig.Cluster, what string) {
	if !messagesReadable(c) {
		recordUntested(c.R, "the judge cannot read your nodes' messages, so it cannot tell whether "+what)
	}
}

var loseMessage = wiretap.MessageFate{Lose: true}

// vote is a vote that was granted. Its term is 0 if the messages cannot be read.
type vote struct{ candidate, voter, term int }

// killVoter kills the leader, and then the first node that votes for a successor, before that node has
// heard from the winner. It leaves the candidate cut off from the other two.
func killVoter(c *rig.Cluster, net wiring) vote {
	if !messagesReadable(c) {
		return killVoterByBytes(c, net)
	}

	var granted atomic.Pointer[vote]
	tap(c).SetPolicy(func(m *raftwatch.Call) wiretap.MessageFate {
		if m.FromLeader() || granted.Load() != nil {
			return loseMessage
		}
		return wiretap.MessageFate{OnReply: func(reply raftwatch.Reply) {
			if m.Kind == raftwatch.RequestVote && reply.Success {
				granted.CompareAndSwap(nil, &vote{m.From, m.To, m.Term})
			}
		}}
	})
	defer tap(c).SetPolicy(nil)

	old := c.Leader
	c.Node(old).KillAsFault("kill -9 of the leader")
	c.R.Await("one of the other two votes for a successor", func() bool { return granted.Load() != nil })

	v := *granted.Load()
	c.Node(v.voter).KillAsFault("the voter is killed as soon as it has voted for " + rig.NodeName(v.candidate))
	net.connectOnly(old, v.voter)
	return v
}

// startWhenAsked starts the candidate, if it is down, and holds back its first request for a vote in the
// given term or a later one. Then it starts the voter, which gets that request before its own timer can
// run out. The number of elections is used only if the messages cannot be read.
func startWhenAsked(c *rig.Cluster, v vote, elections int) {
	if !messagesReadable(c) {
		startWhenAskedByBytes(c, v.voter, v.candidate, elections)
		return
	}

	var asked, answered atomic.Bool
	started := make(chan struct{})
	tap(c).SetPolicy(func(m *raftwatch.Call) wiretap.MessageFate {
		if answered.Load() { // after a pre-vote, the real request follows at once
			return wiretap.MessageFate{}
		}
		tooEarly := m.Kind == raftwatch.RequestVote && m.Term < v.term
		if m.From != v.candidate || m.To != v.voter || tooEarly || asked.Swap(true) {
			return loseMessage
		}
		return wiretap.MessageFate{Hold: started, OnReply: func(raftwatch.Reply) { answered.Store(true) }}
	})
	defer tap(c).SetPolicy(nil)

	if c.Node(v.candidate).Process.Ended() {
		c.Start(v.candidate)
	}
	came := awaitMoment(c, rig.NodeName(v.candidate)+" asks "+rig.NodeName(v.voter)+" for its vote", asked.Load)
	c.Start(v.voter)
	close(started)
	if came {
		awaitMoment(c, rig.NodeName(v.voter)+" answers "+rig.NodeName(v.candidate), answered.Load)
	}
}

// nextVote returns a vote that voter is still free to give.
func nextVote(c *rig.Cluster, voter, candidate int) vote {
	v := vote{candidate: candidate, voter: voter}
	if messagesReadable(c) {
		v.term = tap(c).Term(voter) + 1
	}
	return v
}

// awaitLaterTerm calls reconnect and waits until a deposed leader has heard from a node in a later term.
func awaitLaterTerm(c *rig.Cluster, old, other int, reconnect func()) {
	if !messagesReadable(c) {
		awaitLaterTermByBytes(c, old, other, reconnect)
		return
	}

	var heard atomic.Bool
	tap(c).SetPolicy(func(m *raftwatch.Call) wiretap.MessageFate {
		if m.From != old && m.To != old {
			return wiretap.MessageFate{}
		}
		return wiretap.MessageFate{OnReply: func(raftwatch.Reply) { heard.Store(true) }}
	})
	defer tap(c).SetPolicy(nil)
	reconnect()
	awaitMoment(c, rig.NodeName(old)+" hears from "+rig.NodeName(other), heard.Load)
}

// holdBackEntries holds back the next message on link that carries entries, and breaks the sender's
// connection, so that its later messages overtake that message. The entries must have at least size bytes.
// It returns a function that delivers the message.
func holdBackEntries(c *rig.Cluster, link rig.NodeLink, size int) (deliver func()) {
	if !messagesReadable(c) {
		return holdBackByBytes(c, link, size)
	}

	var held, answered atomic.Bool
	released := make(chan struct{})
	tap(c).SetPolicy(func(m *raftwatch.Call) wiretap.MessageFate {
		if (rig.NodeLink{From: m.From, To: m.To}) != link || len(m.Entries) == 0 || held.Swap(true) {
			return wiretap.MessageFate{}
		}
		return wiretap.MessageFate{Abandon: true, Hold: released, OnReply: func(reply raftwatch.Reply) {
			if reply.Term > m.Term {
				recordMissedMoment(c.R, "the message that was held back arrives before the next election")
			}
			answered.Store(true)
		}}
	})
	return func() {
		tap(c).SetPolicy(nil)
		close(released)
		awaitMoment(c, rig.NodeName(link.To)+" answers the message that was held back", answered.Load)
	}
}

// electInSilence calls cutOff, which must leave a and b alone with each other, and returns which of them
// is elected. The other gets none of its entries until the next call of Steer.
func electInSilence(c *rig.Cluster, a, b int, cutOff func()) int {
	if !messagesReadable(c) {
		cutOff()
		return awaitHeartbeats(c, rig.NodeLink{From: a, To: b}, rig.NodeLink{From: b, To: a}).From
	}

	tap(c).LoseIf(func(m *raftwatch.Call) bool { return m.FromLeader() && (m.From == a || m.From == b) })
	cutOff()
	var leader int
	c.R.Await("one of the other two is elected", func() bool {
		leader, _ = tap(c).Leader()
		return leader == a || leader == b
	})
	return leader
}

// awaitCopy waits until the sender of link has been elected again, has copied its log to the receiver,
// and has then told it what is committed.
func awaitCopy(c *rig.Cluster, link rig.NodeLink) {
	if !messagesReadable(c) {
		awaitHeartbeats(c, link)
		return
	}

	const enough = 3 // the entries, and two messages that may have been written after their reply
	var accepted atomic.Int32
	tap(c).SetPolicy(func(m *raftwatch.Call) wiretap.MessageFate {
		return wiretap.MessageFate{OnReply: func(reply raftwatch.Reply) {
			if (rig.NodeLink{From: m.From, To: m.To}) == link && m.FromLeader() && reply.Success {
				accepted.Add(1)
			}
		}}
	})
	defer tap(c).SetPolicy(nil)
	awaitMoment(c, rig.NodeName(link.From)+" is elected again", func() bool { return accepted.Load() >= enough })
}
