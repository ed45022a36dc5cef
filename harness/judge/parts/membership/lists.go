package membership

import (
	"net/http"

	"zeyrho/harness/judge/parts/testbed"
)

// This file holds the tests of task 2: which list does a node use? They remove only followers. To make a
// node the leader, they leave it in a quorum in which only it has the last entry.

func replaceOne(s *testbed.Script) {
	c := start(s, 4, 3, 4)
	c.write("tom", "100", c.members...)
	c.sendEveryForm()
	_, followers := c.settle()
	dead := followers[1]
	c.Kill(c.g, dead)
	c.Sleep(noticeTime)
	c.Revive(c.g, 4)
	c.change(with(c.members, 4))
	c.change(without(c.members, dead))

	leader, _ := c.settle()
	c.Kill(c.g, leader)
	c.expect("tom", "100", without(c.members, leader)...)
}

// spareAhead lets a spare machine hear of later terms than the leader's, from a candidate that then dies.
func spareAhead(s *testbed.Script) {
	c := start(s, 4, 3)
	leader, followers := c.settle()
	dead := followers[1]
	awaitCandidacy := c.watchCandidacy(dead)
	c.Split(c.g, side(leader, followers[0]), side(dead, 4))
	awaitCandidacy()
	c.Note(c.names(dead), "has had time to become a candidate")
	if tap := c.g.Tap(); tap != nil && !c.Within(commitTime, func() bool { return tap.Term(4) > tap.Term(leader) }) {
		c.RecordUntested("n4 did not hear of a later term than the leader's")
	}
	c.Kill(c.g, dead)
	c.Heal(c.g)
	c.Suspect("n4 may be in a later term than the leader, and so refuse its entries. A later term counts from any node, member or not.", func() {
		c.change(with(c.members, 4))
		c.serves(c.members...)
	})
}

// addAndRemove adds n4, and then removes an old follower. It returns the node that it has removed.
func (c *changingGroup) addAndRemove(nodes ...int) int {
	c.change(with(c.members, 4), nodes...)
	_, followers := c.settle(nodes...)
	c.change(without(c.members, followers[0]), nodes...)
	return followers[0]
}

func newQuorum(s *testbed.Script) {
	c := start(s, 4, 3)
	c.change(side(1, 2, 3, 4))
	leader, followers := c.settle()
	c.Split(c.g, side(leader, followers[0]))
	c.Suspect("A quorum is more than half of the members in the latest list. Of four, that is three.", func() {
		c.servesNot(commitTime, leader, followers[0])
	})
	c.Heal(c.g)

	_, followers = c.settle()
	removed := followers[0]
	c.change(without(c.members, removed))
	leader, followers = c.settle()
	c.Split(c.g, side(leader, removed))
	c.Suspect("The disk of a node that has been removed must not count.", func() { c.servesNot(commitTime, leader, removed) })
	c.Split(c.g, side(leader, followers[1]))
	c.Suspect("A quorum is a majority of the members in the latest list, and not of all machines.", func() { c.serves(leader, followers[1]) })
}

func membersRestart(s *testbed.Script) {
	c := start(s, 5, 3)
	splitAndRestart := func(hint string) {
		c.settle()
		c.Split(c.g, side(1, 2), side(3, 4, 5))
		c.Kill(c.g, c.g.All()...)
		awaitCandidacy := c.watchCandidacy(1, 2)
		c.Revive(c.g, c.g.All()...)
		awaitCandidacy()
		c.Suspect(hint, func() {
			c.servesNot(electionTime, 1, 2) // a majority of the first list
			c.serves(3, 4, 5)               // a majority of no list but the last
		})
		c.Heal(c.g)
	}
	c.change(side(1, 2, 3, 4))
	c.change(side(1, 2, 3, 4, 5))
	splitAndRestart("After a restart, a node does not know which entries are committed. It must use the last list in its log, and not an earlier one or MEMBERS.")
	c.settle()
	c.ForceSnapshot(c.g, "filler")
	splitAndRestart("When the log is compacted, the list must go into the snapshot, and a restart must read it from there.")
}

func listInSnapshot(s *testbed.Script) {
	c := start(s, 4, 3)
	_, followers := c.settle()
	late := followers[1]
	c.Kill(c.g, late)
	c.change(side(1, 2, 3, 4))
	_, followers = c.settle(c.g.Except(late)...)
	c.change(without(c.members, followers[0]))
	c.ForceSnapshot(c.g, "filler")

	old := without(c.members, late, 4)[0]
	c.catchUpBySnapshot(late, func() {
		c.Revive(c.g, late)
		c.Split(c.g, side(old, late))
		c.settle(old, late)
	})
	c.Split(c.g, side(late, 4))
	c.Suspect("This node has heard of n4 only from a snapshot. Installing a snapshot must replace the list, too.", func() { c.serves(late, 4) })
}

func strangerAsks(s *testbed.Script) {
	c := start(s, 4, 3)
	_, followers := c.settle()
	absent := followers[1]
	others := c.g.Except(absent)
	c.Split(c.g, others)
	c.addAndRemove(others...)
	c.settle(others...)
	c.Split(c.g, side(absent, 4))
	c.Suspect("A node's list may be out of date. It must give its vote to a candidate that is not on that list, and follow such a leader.", func() {
		c.serves(absent, 4)
	})
}

func newcomerVotes(s *testbed.Script) {
	c := start(s, 4, 3)
	leader, _ := c.settle()
	c.Split(c.g, c.members)
	if a := c.AskAmong(c.g, side(leader), c.setMembers(c.g.All()), 2*commitTime); a.Status != http.StatusOK {
		c.RecordUntested("your leader does not add a machine that has just fallen silent, so no member is ever unaware that it is one")
		c.Heal(c.g)
		c.change(c.g.All())
		return
	}
	c.members = c.g.All()
	leader, followers := c.settle(1, 2, 3)
	rest := with(followers, 4)
	c.Kill(c.g, leader)
	c.Heal(c.g)
	c.Suspect("n4 is a member, but its own log does not say so yet. A node must answer a request for its vote whether or not it is on its own list.", func() {
		c.serves(rest...)
	})
}

func badLists(s *testbed.Script) {
	c := start(s, 4, 3)
	c.g.MembersMayChange()
	c.ExpectRefusals(c.g, "operator", "SetMembers",
		`{"Members":[]}`, `{"Members":null}`, `{"Members":"1,2,3"}`, `{"Members":3}`,
		`{"Members":[1,2,3,9]}`, `{"Members":[1,2,3,0]}`, `{"Members":[1,2,3,-4]}`, `{"Members":[1,2,3,null]}`,
		`{"Members":[1,2,2]}`, `{"Members":[1,2,3,3]}`, `{"Members":[1,2,"3"]}`, `{"Members":[1,2,3.5]}`, `{"Members":[true,2,3]}`,
	)
	c.Suspect("An operator who got no answer asks again, so the list that already holds must get 200. The order of the list does not matter.", func() {
		c.change([]int{1, 2, 3})
		c.change([]int{3, 1, 2})
	})
	c.change([]int{4, 2, 3, 1})
	c.RestartNodes(c.g, c.g.All()...)
	c.serves(c.members...)
}
