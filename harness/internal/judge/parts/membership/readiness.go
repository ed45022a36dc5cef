package membership

import (
	"net/http"
	"time"

	"zeyrho/harness/internal/judge/parts/script"
	"zeyrho/harness/internal/judge/raft/raftwatch"
	"zeyrho/harness/internal/judge/raft/wiretap"
)

// This file holds the tests of piece 4: an operator asks for a change that would leave too few nodes. The
// store may refuse it, or put it off.

// noticeTime is how long a leader gets to notice that a node is dead.
const noticeTime = 2 * time.Second

// tryToAdd asks for a machine to be added, and then loses a member. The other two must go on.
func (c *cluster) tryToAdd(machine int, hint string) {
	c.AskAmong(c.g, c.members, c.setMembers(with(c.members, machine)), 2*commitTime)
	_, followers := c.settle(c.members...)
	c.Kill(c.g, followers[0])
	c.Suspect(hint, func() { c.goesOn(without(c.members, followers[0])...) })
	c.Revive(c.g, followers[0])
}

// goesOn is serves after a change that should not have been made.
func (c *cluster) goesOn(nodes ...int) {
	a := c.AskAmong(c.g, nodes, probe, c.Limit())
	if !a.OK() {
		c.FailLate(c.Limit(), "%s are a majority of %s, but since that change they acknowledge no write. Nor can they undo it, because that needs a quorum too.", c.names(nodes...), listText(c.members))
	}
	c.Omit(a.Line)
}

func noShow(s *script.Script) {
	c := start(s, 5, 3, 4)
	c.settle()
	c.Kill(c.g, 5)
	killed := time.Now()
	c.Note("n4", "has never been started")
	c.tryToAdd(4, "A new member raises the quorum at once. Add a machine only when it has caught up with the log.")

	c.Sleep(noticeTime - time.Since(killed))
	c.tryToAdd(5, "This machine had caught up once, but has been dead for a while. It must have answered lately.")
}

// slowNewcomer lets heartbeats through to a new machine, but no entries.
func slowNewcomer(s *script.Script) {
	c := start(s, 4, 3, 4)
	c.write("tom", "100", c.members...)
	if tap := c.g.Tap(); tap != nil {
		tap.SetPolicy(func(m *raftwatch.Call) wiretap.Fate {
			return wiretap.Fate{Lose: m.To == 4 && (len(m.Entries) > 0 || m.Kind == raftwatch.InstallSnapshot)}
		})
		c.Note("network", "takes heartbeats to n4, but no entries")
	} else {
		c.Gap("the judge cannot read your nodes' messages, so it cannot let heartbeats through and hold entries back")
		c.Split(c.g, c.members)
	}
	c.Revive(c.g, 4)
	c.settle(c.members...)
	c.tryToAdd(4, "A machine that answers heartbeats may still lack the log. Add it only when it has the entries that are committed.")
}

func wrongNode(s *script.Script) {
	c := start(s, 3, 3)
	leader, followers := c.settle()
	dead := followers[1]
	c.Kill(c.g, dead)
	c.Sleep(noticeTime)
	if a := c.attempt(leader, side(leader, dead)); a.Status == http.StatusOK {
		c.Fail("%s answered 200, but that list cannot be committed while %s is dead.", c.names(leader), c.names(dead))
	}
	c.Suspect("The new list has no majority that is running. Count the nodes on it that have answered lately, before you append it.", func() {
		c.goesOn(leader, followers[0])
	})
	c.change(side(leader, followers[0]))
}
