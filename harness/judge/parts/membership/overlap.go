package membership

import (
	"net/http"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/judge/raft/raftwatch"
)

// This file holds the tests of tasks 3 and 6, which try to bring about two quorums without a node in
// common. A store may refuse the changes, or make them safely.

// cutOffAndChange cuts the leader off with some other nodes, asks it for changes, and sells a seat on both sides.
// It returns the leader's answers.
func (c *changingGroup) cutOffAndChange(leader int, companions []int, hint string, lists ...[]int) (answers []testbed.Answer) {
	here := with(companions, leader)
	there := without(c.members, here...)
	c.Split(c.g, here, there)
	for _, list := range lists {
		answers = append(answers, c.attempt(leader, list))
	}
	c.sellOnBothSides(here, there, hint)
	c.Heal(c.g)
	return answers
}

// tryLargeChange is cutOffAndChange for a list that differs in two nodes. Only a refusal shows that the leader has looked
// at it. A leader that says nothing may be making the change safely, or may be waiting to commit something else first.
func (c *changingGroup) tryLargeChange(leader int, companions []int, hint string, list []int) {
	if a := c.cutOffAndChange(leader, companions, hint, list)[0]; !a.IsDefinite() {
		c.RecordUntested("your leader did not refuse the change for good while it was cut off, so the judge cannot tell whether it would ever make it in one step")
	}
}

// tryTwoChanges is like tryLargeChange, for two small changes. The leader should take the first, and refuse the second.
func (c *changingGroup) tryTwoChanges(leader int, companions []int, hint string, first, second []int) {
	answers := c.cutOffAndChange(leader, companions, hint, first, second)
	if isRefusal(answers[0]) || !isRefusal(answers[1]) {
		c.RecordUntested("your leader did not take one change and refuse the next while it was cut off, so the judge cannot tell whether two can be in progress at once")
	}
}

// nextAct settles the cluster, and begins a new narrative.
func (c *changingGroup) nextAct() (leader int, followers []int) {
	leader, followers = c.settle()
	c.NewNarrative()
	c.Note("members", "are %s, and %s leads", listText(c.members), c.names(leader))
	return leader, followers
}

func twoAtOnce(s *testbed.Script) {
	const hint = "A majority of the new list need not overlap a majority of the old if they differ in two nodes. "
	c := start(s, 5, 3)
	leader, _ := c.nextAct()
	c.tryLargeChange(leader, side(4, 5), hint+"Add one node at a time.", c.g.All())

	leader, followers := c.nextAct()
	c.tryLargeChange(leader, side(4), hint+"Swapping one node for another is two changes, although the list keeps its length.", side(leader, followers[0], 4))

	c.settle()
	c.change(side(1, 2, 3, 4))
	c.change(c.g.All())
	leader, followers = c.nextAct()
	c.tryLargeChange(leader, followers[:1], hint+"That goes for removing nodes, too.", with(followers[:2], leader))
}

func oneAtATime(s *testbed.Script) {
	const hint = "Two small changes make a large one. A leader must not begin a change until the one before is committed."
	c := start(s, 5, 3)
	leader, _ := c.nextAct()
	c.tryTwoChanges(leader, side(4, 5), hint, side(1, 2, 3, 4), c.g.All())

	c.settle()
	c.change(side(1, 2, 3, 4))
	c.change(c.g.All())
	leader, followers := c.nextAct()
	c.tryTwoChanges(leader, followers[:1], hint, with(followers[:3], leader), with(followers[:2], leader))
}

// ownTerm stages the bug that was found in the Raft thesis in 2015. Two leaders in a row each remove another of
// four nodes. Each list differs from the first by one node, but they differ from each other by two.
func ownTerm(s *testbed.Script) {
	c := start(s, 4, 4)
	first, others := c.nextAct()
	tap := c.g.Tap()
	if tap == nil {
		c.RecordUntested("the judge cannot read your nodes' messages, so it cannot let a node vote for a leader and then miss its entries")
		c.cutOffAndChange(first, nil, "", without(c.members, others[0]))
		return
	}

	// The next leader's messages are lost until it has been cut off from one of its voters.
	_, firstTerm := tap.Leader()
	tap.LoseIf(func(m *raftwatch.Call) bool { return m.FromLeader() && m.Term > firstTerm })
	c.Split(c.g, side(first), others)
	refused := c.attempt(first, without(c.members, others[0])).Status == http.StatusServiceUnavailable
	var second, term int
	if !c.Within(c.Limit(), func() bool { second, term = tap.Leader(); return term > firstTerm }) {
		c.FailLate(c.Limit(), "%s are a majority of the members, but have elected no leader.", c.names(others...))
		return
	}
	voter := without(others, second, others[0])[0] // it is on both new lists
	follower := without(others, second, voter)[0]
	c.Note(c.names(second), "is elected, and has sent nothing yet")
	c.Split(c.g, side(second, follower))
	followed := testbed.WatchFor(tap, func(m *raftwatch.Call, reply raftwatch.Reply) bool {
		return m.FromLeader() && m.Term == term && reply.Success
	})
	tap.SetPolicy(nil)

	seat := c.newSeat()
	c.AskAmong(c.g, side(second), c.setMembers(others), 2*commitTime)
	if c.sell(seat, "alice", commitTime, second) {
		c.Split(c.g, side(first, voter))
		c.Omit(c.AskAmong(c.g, side(first), probe, 3*electionTime).Line) // until it leads again
		if c.sell(seat, "bob", commitTime, first) {
			c.soldTwice(side(second, follower), side(first, voter),
				"The second leader did not know of the first leader's change, and began its own. A leader must commit an entry of its own term before it changes the members.")
		}
		if refused {
			c.Abandon("the first leader begins a change just after it is cut off")
		}
	}
	if followed() == nil {
		c.Abandon("the second leader reaches one follower before the next election")
	}
	c.Heal(c.g)
	c.serves(c.g.All()...)
}
