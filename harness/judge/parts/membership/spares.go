package membership

import "zeyrho/harness/judge/parts/testbed"

// This file holds the tests of task 1. The members never change, and n4 and n5 are spare machines.

func spareDisks(s *testbed.Script) {
	c := start(s, 5, 3)
	all := c.everyRequest()
	leader, followers := c.settle()
	spares := side(leader, 4, 5)
	c.Split(c.g, spares, followers)
	c.sellOnBothSides(spares, followers, "The leader has counted the disks of spare machines. Only members count towards a commit.")

	c.NewNarrative()
	c.answersNone(all, spares, followers)
}

// spareVotes leaves a follower to be elected by the spare machines, and then lets it meet a member. If it leads
// by then, it replaces that member's log with its own.
func spareVotes(s *testbed.Script) {
	c := start(s, 5, 3)
	leader, followers := c.settle()
	member, loner := followers[0], followers[1]
	awaitCandidacy := c.watchCandidacy(loner)
	c.Split(c.g, side(leader, member), side(loner, 4, 5))
	c.write("tom", "100", leader, member)
	awaitCandidacy()
	c.Suspect("Only members count, in an election and in a commit. A node that is not a member does not stand, or count itself.", func() {
		c.servesNot(electionTime, loner, 4, 5)
		for range 5 { // a log that became shorter than its commit index would crash the member, and hide the cause
			c.Send(c.g, loner, probe, commitTime/10)
		}
		c.Split(c.g, side(member, loner))
		c.expect("tom", "100", member, loner)
	})
}
