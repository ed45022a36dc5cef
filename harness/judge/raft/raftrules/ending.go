package raftrules

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// This file holds what every conversation checks, whatever it is about: review looks at each message and each answer,
// and finish gives the node a last chance to contradict itself.

// review notes the first rule that a message or an answer to a client has broken.
func (c *conversation) review() {
	if c.watch != nil && c.breach == nil {
		c.breach = cmp.Or(c.watch.Breach(), c.checkAnswers())
		if c.breach != nil {
			c.eventsUpToBreach, c.breachedAt = c.rec.History().Events, time.Now()
		}
	}
	if c.endsAtBreach {
		c.endIfRuleBroken()
	}
}

// endIfRuleBroken ends the conversation if review has found something, or cannot go on.
func (c *conversation) endIfRuleBroken() {
	if err := c.watch.Err(); err != nil {
		c.end(Skipped, "%v", err)
	}
	switch b := c.breach; {
	case b == nil:
	case b.Node != c.nodeID: // the peers keep the rules, unless they have been lied to
		c.end(Unknown, "the judge's own nodes could not continue: %s", b.Text)
	default:
		if b.RestsOnClock() {
			c.endIfHeldUp(c.breachedAt, c.breachedAt, "began an election")
		}
		c.end(Broken, "is %s, one of %d. %s", raftwatch.NodeName(c.nodeID), c.clusterSize, b.Text)
	}
}

// finish ends a conversation. If mayRestart is set and the node has changed its log or its vote, it is killed and restarted.
// Then it has to show its vote, its term, its log and its store, which review compares with all that it has said before.
func (c *conversation) finish(mayRestart bool) {
	c.endsAtBreach = true
	c.review()
	c.commitRefusedWrite()
	if !mayRestart || !c.hasChanged {
		return
	}

	c.restartNode(c.nodeID)
	c.loses = nothing
	switch {
	case c.holdsElections:
		c.askForVoteAgain()
		// No leader has written to the node since its restart, so its request shows the term and the log on its disk.
		if asked := c.awaitRequestVote(math.MinInt, noElectionComplaint, func(*call) {}); c.canWin(asked) {
			c.readBack(asked)
		}
	case c.nodeID == 1:
		c.readBack(nil)
	default:
		c.probeAcknowledged()
	}
	c.nodeActivity.restarted = true
}

// askForVoteAgain lets a rival campaign in the node's latest term, if the node has voted in it and a played node has not.
func (c *conversation) askForVoteAgain() {
	term := c.watch.Term(c.nodeID)
	if !c.watch.HasVoted(c.nodeID, term) {
		return
	}
	for _, p := range c.peers {
		if p.term < term {
			c.send(p, c.campaign(p, term))
		}
	}
}

// canWin reports whether a quorum would grant the vote that the node has asked for.
func (c *conversation) canWin(asked *call) bool {
	grants := func(p *peer) bool { return p.term < asked.Term && !asked.Last.Before(p.lastEntry()) }
	return 1+c.countPeers(grants) >= c.firstPeer().quorum()
}

// readBack lets the node lead, and reads the keys of the latest writes. asked is its request for a vote, if it needs any.
// Whether it answers in time is for other rules to say.
func (c *conversation) readBack(asked *call) {
	unread := c.writesToRead()
	if len(unread) == 0 {
		return
	}
	if asked != nil {
		asked.answer()
	}
	leads := asked == nil
	reads := map[*write]*request{}
	c.happensWithin(time.Second, func(m *call) bool {
		if m.isKind(raftwatch.RequestVote) {
			m.answer()
		}
		leads = leads || m != nil && m.FromLeader()
		unread = slices.DeleteFunc(unread, func(w *write) bool { return reads[w] != nil && reads[w].outcome() == history.OK })
		for _, w := range unread {
			if leads && (reads[w] == nil || m == nil && reads[w].status() != 0 && reads[w].outcome() != history.OK) {
				reads[w] = c.get(w.key)
			}
		}
		return len(unread) == 0
	})
	c.review()
	c.nodeActivity.readBack = len(unread) == 0
}

// writesToRead returns the latest few writes that were acknowledged, and the latest few that were refused.
func (c *conversation) writesToRead() (chosen []*write) {
	room := map[history.Outcome]int{history.OK: writerCount - 2, history.Fail: 2}
	for _, w := range slices.Backward(c.writes) {
		if outcome := w.outcome(); room[outcome] > 0 && !w.beforeSample {
			room[outcome]--
			chosen = append(chosen, w)
		}
	}
	return chosen
}

// probeAcknowledged has each peer that leads ask whether the node still has what it has acknowledged. Without
// that, the next entries would cover up a loss.
func (c *conversation) probeAcknowledged() {
	for _, p := range c.peers {
		if p.leads() && p.matchIndex[c.nodeID] > 0 {
			c.send(p, inTerm(p.term, heartbeat(p.entryAt(p.matchIndex[c.nodeID]), 0)))
		}
	}
}

// holdEnding returns the outcome of review and finish, for a written conversation whose own rule r was kept. It has a line
// of its own, so that a mistake in a later task turns no line of an earlier task red.
func (c *conversation) holdEnding(r rule) *Result {
	c.run(func(c *conversation) {
		c.finish(!r.hasNoEnding)
		if err, _ := c.peerPorts.misfits(); err != nil {
			c.end(Skipped, "a message could not be read: %v", err)
		}
	})

	e := new(c.result(rule{}))
	e.Task, e.Name = c.allTasks(), "a node restarts and keeps working"
	if c.breach != nil {
		e.Task, e.Name, e.Events = c.breach.Task, c.breach.Name, c.eventsUpToBreach
	}
	e.Name += fmt.Sprintf(" (in the conversation “%s”)", r.name)
	return e
}

// summariseEndings returns one line for the endings of all written conversations.
func (s *suite) summariseEndings(asked []rule, all round) Result {
	line := s.endingsResult(Kept, "")
	seen := slicesx.Map(all.tried, func(t trial) activity { return t.nodeActivity })
	for r, result := range all.conversations(asked) {
		e := result.ending
		if e != nil && e.Verdict == Unknown { // see askRules
			again := s.askRule(s.ctx, r)
			if s.showsMistake(r, again) {
				return again
			}
			e = cmp.Or(again.ending, &Result{Verdict: Unknown, Observed: "it did not reach its final check again"})
		}
		switch {
		case e == nil:
			continue
		case e.Verdict == Broken:
			return *e
		case e.Verdict != Kept && line.Verdict != Unknown:
			line = s.endingsResult(e.Verdict, r.name+": "+e.Observed)
		}
		seen = append(seen, e.nodeActivity)
	}

	switch {
	case line.Verdict != Kept:
	case !slices.ContainsFunc(seen, func(a activity) bool { return a.restarted }):
		return s.endingsResult(Skipped, "no conversation got as far as its restart")
	case !slices.ContainsFunc(seen, func(a activity) bool { return a.readBack }):
		return s.endingsResult(Skipped, "your node answered no read after a restart")
	case !slices.ContainsFunc(seen, func(a activity) bool { return a.showedWrite }):
		return s.endingsResult(Skipped, "only reads were judged: the judge cannot find a client's value in your entries")
	}
	return line
}

func (s *suite) endingsResult(v Verdict, observed string) Result {
	return Result{Task: s.allTasks(), Name: "what a node has acknowledged survives a restart", Verdict: v, Observed: observed}
}
