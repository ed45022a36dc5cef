package membership

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/judge/raft/raftwatch"
)

// This file holds the tests of task 4: an operator asks for a change that would leave too few nodes. The
// store may refuse it, or put it off.

// noticeTime is how long a leader gets to notice that a node is dead.
const noticeTime = 2 * time.Second

// tryToAdd asks for a machine to be added, and then loses a member. The other two must go on. It reports whether
// every attempt got 503.
func (c *changingGroup) tryToAdd(machine int, hint string) (refused bool) {
	refused = c.insist(with(c.members, machine))
	_, followers := c.settle(c.members...)
	c.Kill(c.g, followers[0])
	c.Suspect(hint, func() { c.goesOn(without(c.members, followers[0])...) })
	c.Revive(c.g, followers[0])
	return refused
}

// insist asks the members for a change again and again, for a short while. It reports whether every attempt got 503.
func (c *changingGroup) insist(list []int) (refused bool) {
	const limit = 2 * commitTime
	q := c.setMembers(list)
	var last testbed.Answer
	refused = true
	c.Within(limit, func() bool {
		return slices.ContainsFunc(c.members, func(node int) bool {
			last = c.Send(c.g, node, q, limit)
			refused = refused && last.Status == http.StatusServiceUnavailable
			return last.IsDefinite()
		})
	})
	c.Tell(testbed.Line{From: q.Sender, To: c.names(c.members...), Text: fmt.Sprintf("%s ⇒ %s", q.Text, last)})
	return refused
}

// goesOn is serves after a change that should not have been made.
func (c *changingGroup) goesOn(nodes ...int) {
	a := c.AskAmong(c.g, nodes, probe, c.Limit())
	if !a.OK() {
		c.FailLate(c.Limit(), "%s are a majority of %s, but since that change they acknowledge no write. Nor can they undo it, because no change may begin until this one is committed.", c.names(nodes...), listText(c.members))
	}
	c.Omit(a.Line)
}

func noShow(s *testbed.Script) {
	c := start(s, 5, 3, 4)
	c.settle()
	c.Kill(c.g, 5)
	killed := time.Now()
	c.Note("n4", "has never been started")
	c.tryToAdd(4, "A new member raises the quorum at once. Add a machine only when it has caught up with the log.")

	c.Sleep(noticeTime - time.Since(killed))
	c.tryToAdd(5, "This machine had caught up once, but has been dead for a while. It must have answered recently.")
}

// slowNewcomer lets heartbeats through to a new machine, but no entries. Then it lets the machine catch up.
func slowNewcomer(s *testbed.Script) {
	c := start(s, 4, 3, 4)
	c.write("tom", "100", c.members...)
	tap := c.g.Tap()
	if tap != nil {
		tap.LoseIf(func(m *raftwatch.Call) bool {
			return m.To == 4 && (len(m.Entries) > 0 || m.Kind == raftwatch.InstallSnapshot)
		})
		c.Note("network", "takes heartbeats to n4, but no entries")
	} else {
		c.RecordUntested("the judge cannot read your nodes' messages, so it cannot let heartbeats through and hold entries back")
		c.Split(c.g, c.members)
	}
	c.Revive(c.g, 4)
	c.settle(c.members...)
	if !c.tryToAdd(4, "A machine that answers heartbeats may still lack the log. Add it only when it has the entries that are committed.") {
		return // the store has put the change off, so it may still make it
	}

	if tap != nil {
		tap.SetPolicy(nil)
	}
	c.Heal(c.g)
	c.Sleep(commitTime)
	c.Note("n4", "has had time to catch up, and nobody asks for it again")
	leader, followers := c.settle(c.members...)
	c.Split(c.g, side(leader, followers[0]))
	c.Suspect("503 means that nothing changes. Don't keep the request for later: the operator may have given up on it.", func() {
		c.serves(leader, followers[0])
	})
}

func wrongNode(s *testbed.Script) {
	c := start(s, 3, 3)
	leader, followers := c.settle()
	dead := followers[1]
	c.Kill(c.g, dead)
	c.Sleep(noticeTime)
	if a := c.attempt(leader, side(leader, dead)); a.Status == http.StatusOK {
		c.Fail("%s answered 200, but that list cannot be committed while %s is dead.", c.names(leader), c.names(dead))
	}
	c.Suspect("The new list has no majority that is running. Count the nodes on it that have answered recently, before you append it.", func() {
		c.goesOn(leader, followers[0])
	})

	c.Sleep(noticeTime)
	c.Note("clients", "have written nothing for %v", noticeTime)
	c.Suspect("On an idle store, only the replies to heartbeats show who is running. They must count, too.", func() {
		c.changeWhileIdle(side(leader, followers[0]), leader, followers[0])
	})
}
