package stages

import (
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/raft/wiretap"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
)

// twoTimeouts is how long a node may take to time out twice. It allows for timeouts of two seconds.
const twoTimeouts = 5 * time.Second

func returningNodeTest() Test {
	return withChallengeScript(Test{
		Name:  "returning-node",
		Asks:  "A follower is cut off, times out, and comes back: does the leader stay the leader?",
		Hints: guide.Hints{Challenge: "A node may raise its term only once it knows that it could win. And a node that hears from a leader has no reason to help replace it."},
	}, rejoinTwice)
}

// rejoinTwice has a follower come back from a network partition. Then it loses only the leader, while
// its log is up to date and the third node can hear it.
func rejoinTwice(c *rig.Cluster) {
	r, leader := c.R, c.Leader
	away, _ := c.Followers()
	theirs := measureOnStage08(r, cutOffAndReturn)
	began := time.Now()
	ours := cutOffAndReturn(c)
	recordMeasurement(r, "longest pause in writes after its return", milliseconds(ours.pause), milliseconds(theirs.pause))
	r.ExpectNoElection(cause.ChallengeChecker, began, !ours.deposed, "%s led and could always reach a quorum, but it was deposed when %s came back%s", rig.NodeName(leader), rig.NodeName(away), ours.terms)
	if ours.deposed {
		return
	}

	recordUntestedIfUnreadable(c, "the follower timed out")
	term, began := currentTerm(c), time.Now()
	reconnect := c.FaultLinks("nothing arrives", []rig.NodeLink{{From: leader, To: away}, {From: away, To: leader}}, rig.Freeze)
	awaitTimeouts(c, away)
	reconnect()
	kept := r.PutOnce(rig.OpTimeout, c.Node(leader).Addr, "seats", "last") && currentTerm(c) == term
	r.ExpectNoElection(cause.ChallengeChecker, began, kept, "%s was deposed when %s lost touch with it, although the third node still heard its heartbeats", rig.NodeName(leader), rig.NodeName(away))
}

// rejoinEffect is what clients notice of a node that comes back.
type rejoinEffect struct {
	pause   time.Duration // the longest time between two acknowledged writes
	deposed bool
	terms   string // a sentence about the term that it came back with, if that is known to be later
}

func cutOffAndReturn(c *rig.Cluster) (seen rejoinEffect) {
	const watched = time.Second
	r, leader, term := c.R, c.Leader, currentTerm(c)
	away, other := c.Followers()
	r.RecordFault(rig.NodeName(away), "it is cut off until it has timed out twice")
	net := rewire(c)
	net.connectOnly(leader, other)
	if !r.PutOnce(rig.OpTimeout, c.Node(leader).Addr, "seats", "missed") {
		recordMissedMoment(c.R, "the leader acknowledges a write while a follower is cut off")
	}
	awaitTimeouts(c, away)
	if messagesReadable(c) && tap(c).Term(away) > term {
		seen.terms = fmt.Sprintf(". While it was alone, it had raised its term from %d to %d", term, tap(c).Term(away))
	}
	net.heal()

	healed := time.Now()
	served, asked, n := healed, leader, 0
	r.Await("a write is acknowledged after the network has healed", func() bool {
		n++
		if !r.PutOnce(rig.OpTimeout, c.Node(asked).Addr, "seats", fmt.Sprint(n)) {
			seen.deposed = true
			asked = c.Group.NextMember(asked)
			return false
		}
		seen.pause = max(seen.pause, time.Since(served))
		served = time.Now()
		return time.Since(healed) > watched
	})
	r.Sleep(100 * time.Millisecond) // the slower follower gets the last write
	if messagesReadable(c) {        // then there is no need to guess from refusals
		seen.deposed = currentTerm(c) != term
	}
	return seen
}

// awaitTimeouts waits until a follower has twice asked its peers for something, or has had time to.
func awaitTimeouts(c *rig.Cluster, follower int) {
	var asked atomic.Int32
	if messagesReadable(c) {
		tap(c).SetPolicy(func(m *raftwatch.Call) wiretap.MessageFate {
			if m.From == follower {
				asked.Add(1)
			}
			return wiretap.MessageFate{}
		})
		defer tap(c).SetPolicy(nil)
	}
	c.R.Within(twoTimeouts, "", func() bool { return int(asked.Load()) >= 2*(len(c.Group.Members)-1) })
	if messagesReadable(c) && asked.Load() == 0 {
		recordMissedMoment(c.R, fmt.Sprintf("%s times out within %v", rig.NodeName(follower), twoTimeouts))
	}
	c.R.Sleep(100 * time.Millisecond) // for the replies, and whatever they set off
	c.R.ExitIfAborted()
}

func lonelyLeaderTest() Test {
	return withChallengeScript(Test{
		Name:  "lonely-leader",
		Asks:  "The leader receives no messages: does it step down, so that another node can take over?",
		Hints: guide.Hints{Challenge: "A leader needs a timer too: when did a quorum last answer it?"},
	}, deafenLeader)
}

// deafenLeader first cuts the leader off. The next leader can still be heard, but hears nothing.
func deafenLeader(c *rig.Cluster) {
	r, old := c.R, c.Leader
	inWords := func(took time.Duration) string {
		if took >= twoTimeouts {
			return fmt.Sprint("more than ", twoTimeouts.Seconds(), " s")
		}
		return fmt.Sprintf("%.1f s", took.Seconds())
	}
	theirs := measureOnStage08(r, timeToStepDown)
	began := time.Now()
	ours := timeToStepDown(c)
	recordMeasurement(r, "until it refuses clients", inWords(ours), inWords(theirs))
	r.ExpectInTime(cause.ChallengeChecker, began, ours < twoTimeouts, "%s has heard from no other node for %v, and still does not answer a write with 503", rig.NodeName(old), twoTimeouts)
	recordUntestedIfUnreadable(c, "a leader that can still be heard steps down, too")
	if ours >= twoTimeouts || !messagesReadable(c) {
		return
	}

	awaitFollowers(c)
	findLeader(c)
	deaf := c.Leader
	r.RecordFault(rig.NodeName(deaf), "it leads, and its messages arrive, but nothing reaches it")
	tap(c).SetPolicy(func(m *raftwatch.Call) wiretap.MessageFate {
		return wiretap.MessageFate{Lose: m.To == deaf, LoseReply: m.From == deaf}
	})
	err := c.WaitForLeader(deaf)
	r.ExitIfAborted()
	r.ExpectAwaited(cause.ChallengeChecker, err, "%s can be heard but hears no reply, so it commits nothing, and the other two have not replaced it", rig.NodeName(deaf))
}

// timeToStepDown cuts the leader off until it refuses a write, or until twoTimeouts has passed.
func timeToStepDown(c *rig.Cluster) time.Duration {
	a, b := c.Followers()
	c.R.RecordFault(rig.NodeName(c.Leader), "the leader is cut off")
	net := rewire(c)
	net.connectOnly(a, b)
	defer net.heal()

	began := time.Now()
	c.R.HoldsWithin(twoTimeouts, func() bool {
		return c.R.Send(100*time.Millisecond, noOpWrite("x"), c.Node(c.Leader).Addr).HasStatus(http.StatusServiceUnavailable)
	})
	return time.Since(began)
}

func twoSurvivorsTest() Test {
	return withChallengeScript(Test{
		Name:  "two-survivors",
		Asks:  "One node has the longer log, another the later term, and the third is dead: is a leader ever elected?",
		Hints: guide.Hints{Challenge: "Only the node with the longer log can win, and its term is behind. How does it learn that, if it never begins a real election?"},
	}, leaveUnevenPair)
}

// leaveUnevenPair gives the leader an entry that the others lack, and lets those two use up terms:
// their pre-votes arrive, and their requests for votes do not. Only the old leader can win now, and only
// once it has learnt the later term.
func leaveUnevenPair(c *rig.Cluster) {
	r, old, term := c.R, c.Leader, currentTerm(c)
	if !messagesReadable(c) {
		skipUnreadableMessages(r)
		return
	}

	r.Await("a write is acknowledged", func() bool { return r.PutOnce(rig.OpTimeout, c.Node(old).Addr, "seats", "40") })
	r.RecordFault(rig.NodeName(old), "the leader is cut off and gets a write; every request for a vote is lost")
	tap(c).LoseIf(func(m *raftwatch.Call) bool { return m.From == old || m.To == old || m.Kind == raftwatch.RequestVote })
	putAt(c, old, "seats", "only at "+rig.NodeName(old))
	later, third := c.Followers()
	if !awaitMoment(c, "a follower begins two elections", func() bool { return max(tap(c).Term(later), tap(c).Term(third)) >= term+2 }) {
		return
	}
	if tap(c).Term(third) > tap(c).Term(later) {
		later, third = third, later
	}

	// A leader would learn the term from the reply to a heartbeat. A restart ends its lead, however late it would step down.
	c.Node(third).KillAsFault("kill -9; " + rig.NodeName(old) + " is restarted, and reaches " + rig.NodeName(later) + " again")
	c.Node(old).Kill()
	tap(c).SetPolicy(nil)
	c.Start(old)
	if !hasQuorum(c, cause.ChallengeChecker, "%s has the longer log and %s the later term, and together they are a quorum", rig.NodeName(old), rig.NodeName(later)) {
		return
	}
	if winner, _ := tap(c).Leader(); winner != old {
		recordUntested(r, "the leader that was cut off did not keep its write, so it never had the longer log")
	}
	r.ReadBack("seats")
}
