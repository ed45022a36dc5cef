package membership

import (
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/raft/wiretap"
)

// This file holds the tests of task 5, about nodes that leave, and the replacement of all of them.

func leaderLeaves(s *testbed.Script) {
	c := start(s, 4, 4)
	leader, others := c.nextAct()
	c.Split(c.g, side(leader, others[0]))
	a := c.AskAmong(c.g, side(leader), c.setMembers(others), commitTime)
	c.noteIfRefused(leader, a)
	if a.Status == http.StatusOK {
		c.Suspect("A leader that is removing itself keeps leading, but must not count its own disk.", func() {
			c.Fail("%s answered 200, but of the members %s only %s can have that entry. It is lost if the other two take over.", c.names(leader), listText(others), c.names(others[0]))
		})
	}
	c.Heal(c.g)
	c.change(c.members) // whether or not that change has been made since

	leader, others = c.nextAct()
	c.change(others)
	c.Kill(c.g, leader)
	leader, _ = c.settle(others...)
	c.Kill(c.g, leader)
	c.serves(without(others, leader)...)
}

func halfRemoved(s *testbed.Script) {
	const rule = "A node must keep standing for election, and leading, until its removal is committed: while the committed list or any later one names it."
	c := start(s, 2, 1)
	c.change([]int{1, 2})
	c.Suspect("n1 was asked to remove itself, and nothing else has gone wrong. "+rule, func() {
		c.change([]int{2}) // so that the leader is not on the first list
	})
	c.change([]int{1, 2})
	leader, others := c.nextAct()
	c.Split(c.g)
	c.beginChange(leader, others)
	c.RestartNodes(c.g, leader)
	c.Heal(c.g)
	c.Suspect("The other node lacks the last entry, so it cannot win. "+rule, func() {
		c.serves(1, 2)
	})
}

// ownVote leaves the leader's removal in every log, and nobody knowing it to be committed. Then the leader and one
// follower are no quorum of either list.
func ownVote(s *testbed.Script) {
	c := start(s, 4, 4)
	leader, others := c.nextAct()
	if c.g.Tap() == nil {
		c.RecordUntested("the judge cannot read your nodes' messages, so it cannot tell whether a node has been elected")
		return
	}
	pair := side(leader, others[0])
	if !c.spreadRemoval(leader, others) {
		c.RecordUntested(c.names(leader) + " did not send its own removal to " + c.names(others[0]) + ", so it never became a candidate while that was in progress")
	}
	c.Kill(c.g, pair...)
	c.Split(c.g, pair, others[1:])

	if elected := c.electAmong(pair); elected != 0 {
		c.Suspect("Only the votes of members count. That goes for a candidate's own vote, and for a node that is being removed.", func() {
			c.Fail("%s has been elected by %s, who are a majority neither of %s nor of %s.", c.names(elected), c.names(pair...), listText(c.members), listText(others))
		})
	}
	c.Heal(c.g)
	c.serves(c.g.All()...)
}

// spreadRemoval asks the leader to remove itself, and keeps it from committing that. It reports whether the first of
// the others has accepted the entry.
func (c *changingGroup) spreadRemoval(leader int, others []int) bool {
	tap := c.g.Tap()
	accepted := testbed.WatchFor(tap, func(m *raftwatch.Call, reply raftwatch.Reply) bool {
		return m.From == leader && m.To == others[0] && len(m.Entries) > 0 && reply.Success
	})
	tap.SetPolicy(func(m *raftwatch.Call) wiretap.MessageFate { return wiretap.MessageFate{LoseReply: len(m.Entries) > 0} })
	c.Note("network", "loses the replies to all entries")
	c.attempt(leader, others)
	return c.Within(electionTime, func() bool { return accepted() != nil })
}

// electAmong starts a pair of nodes that can reach only each other. It returns the node that they elect, or 0.
// Whichever stands first puts off the other's candidacy, perhaps many times. So the wait for a leader begins only once
// each has had the other's vote.
func (c *changingGroup) electAmong(pair []int) int {
	tap := c.g.Tap()
	_, term := tap.Leader()
	var elected atomic.Int64
	tap.SetPolicy(func(m *raftwatch.Call) wiretap.MessageFate {
		if m.FromLeader() && m.Term > term && slices.Contains(pair, m.From) {
			elected.Store(int64(m.From))
		}
		return wiretap.MessageFate{}
	})
	var hadVote [2]atomic.Bool
	tap.SetObserver(func(m *raftwatch.Call, reply raftwatch.Reply) {
		isCandidate := m.Kind == raftwatch.RequestVote || m.Kind == raftwatch.PreVote
		if i := slices.Index(pair, m.From); i >= 0 && isCandidate && reply.Success {
			hadVote[i].Store(true)
		}
	})
	c.Revive(c.g, pair...)

	hasLeader := func() bool { return elected.Load() != 0 }
	if c.Within(c.Limit(), func() bool { return hasLeader() || hadVote[0].Load() && hadVote[1].Load() }) {
		c.Within(electionTime, hasLeader)
	} else {
		c.RecordUntested(c.names(pair...) + " did not each get the other's vote, so the judge could not see how both count votes")
	}
	return int(elected.Load())
}

func removedReturns(s *testbed.Script) {
	const calm, tries = 2 * time.Second, 4 // a busy machine may cause an election too
	c := start(s, 3, 3)
	leader, followers := c.nextAct()
	removed, rest := followers[1], side(leader, followers[0])
	awaitCandidacy := c.watchCandidacy(removed)
	c.Split(c.g, rest)
	c.change(rest, rest...)
	awaitCandidacy()
	c.Note(c.names(removed), "knows nothing of that, and becomes a candidate")
	c.Heal(c.g)

	for range tries {
		c.serves(rest...)
		leader := c.LeaderAmong(c.g, rest)
		fails := func() bool {
			c.Sleep(20 * time.Millisecond)
			return !c.Send(c.g, leader, probe, c.Limit()).OK()
		}
		if !c.Within(calm, fails) {
			return
		}
		c.Note(c.names(leader), "is deposed")
	}
	c.Suspect("A removed node that hears from no leader becomes a candidate again and again. Keep sending it the log, or let voters ignore candidates while they have a leader.", func() {
		c.FailLate(calm, "Since %s came back, %d leaders in a row have each lasted less than %v.", c.names(removed), tries, calm)
	})
}

func downToOne(s *testbed.Script) {
	c := start(s, 3, 3)
	c.write("tom", "100", c.members...)
	c.sendEveryForm()
	const alone = "One member is a quorum by itself. It must win without any reply, and commit without any."
	for _, hint := range []string{"Once its removal is committed, a leader must step down, so that the members elect one of their own.", alone} {
		leader, rest := c.settle(c.members...)
		c.change(rest)
		c.Suspect(hint, func() { c.settle(rest...) })
		c.Kill(c.g, leader)
	}
	c.RestartNodes(c.g, c.members...)
	c.Suspect(alone, func() { c.expect("tom", "100", c.members...) })
	c.write("tom", "150", c.members...)
	if a := c.AskAmong(c.g, c.members, c.setMembers([]int{}), c.Limit()); a.Status != http.StatusBadRequest {
		c.Fail("The last member answered its own removal with %s. An empty list must get 400.", a)
	}

	last, removed := c.members[0], c.g.Except(c.members...)
	c.Revive(c.g, removed...)
	for _, node := range removed {
		c.change(with(c.members, node))
	}
	c.settle()
	c.Kill(c.g, last)
	c.Suspect("A node that was removed and added again must become a candidate, vote and count like any other.", func() { c.expect("tom", "150", removed...) })

	c.change(removed)
	leader, heir := c.settle(removed...)
	c.change(heir, removed...)         // until this is answered, a leader may step aside for the heir
	c.withoutElectionOf(heir, func() { // a new term would tell it that the change is committed
		c.Sleep(newsTime)
		c.Kill(c.g, leader)
	})
	c.RestartNodes(c.g, heir...)
	c.Suspect("The last member may never have heard that the change is committed. After a restart, it must use the last list in its log.", func() { c.expect("tom", "150", heir...) })
}

func replaceAll(s *testbed.Script) {
	c := start(s, 6, 3, 4, 5, 6)
	c.write("tom", "100", c.members...)
	c.sendEveryForm()
	c.ForceSnapshot(c.g, "filler")
	c.Kill(c.g, 1, 2, 3)
	c.Revive(c.g, 1, 2)
	c.Suspect("No client has written since the election. A new leader must append an entry by itself, or it never commits one of its term.", func() {
		c.changeWhileIdle(c.members, 1, 2)
	})
	for _, old := range []int{3, 2, 1} {
		c.Revive(c.g, old+3)
		c.changeWhileIdle(with(c.members, old+3), c.members...)
		if old == 3 {
			c.Sleep(electionTime / 2) // only heartbeats show who is running
		}
		c.changeWhileIdle(without(c.members, old), c.members...)
		c.settle(c.members...)
		if old != 3 {
			c.Kill(c.g, old)
		}
	}
	c.expect("tom", "100", 4, 5, 6)
	c.write("tom", "150", 4, 5, 6)
	c.settle(4, 5, 6)

	c.Kill(c.g, 4, 5, 6)
	c.Split(c.g, side(1, 2, 3), side(4, 5, 6))
	awaitCandidacy := c.watchCandidacy(4, 5) // the old machines need never stand, so these show when an election is due
	c.Revive(c.g, 1, 2, 3, 4, 5)
	awaitCandidacy()
	c.Suspect("The old machines may have gone back to an earlier list. Each must use the last list in its log.", func() { c.servesNot(electionTime, 1, 2, 3) })
	c.expect("tom", "150", 4, 5)
	c.Heal(c.g)
	c.expect("tom", "150", 4, 5)
}
