package membership

import (
	"net/http"
	"slices"
	"sync/atomic"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/raft/wiretap"
)

// This file makes sure of the moments that the tests are about. If one does not come, the test says so and goes on.

const unreadable = "the judge cannot read your nodes' messages, so it cannot tell whether "

// isRefusal reports whether a says that a change has not been begun.
func isRefusal(a testbed.Answer) bool {
	return a.Status == http.StatusServiceUnavailable || a.IsDefinite() && !a.OK()
}

// beginChange asks a leader for a change that it cannot commit. Silence does not show that the change is in its log,
// so its files must grow too.
func (c *changingGroup) beginChange(leader int, list []int) testbed.Answer {
	before := c.g.DiskUse(leader)
	a := c.attempt(leader, list)
	c.noteIfRefused(leader, a)
	if !isRefusal(a) && !c.Within(commitTime, func() bool { return c.g.DiskUse(leader) != before }) {
		c.RecordUntested("the files of " + c.names(leader) + " did not grow, so the change that it could not commit may never have been in its log")
	}
	return a
}

// noteIfRefused takes the answer to such a change. A refusal leaves nothing in the leader's log to test.
func (c *changingGroup) noteIfRefused(leader int, a testbed.Answer) {
	if isRefusal(a) {
		c.RecordUntested(c.names(leader) + " refused a change that it could not commit, so none was left unfinished in its log")
	}
}

// watchCandidacy overhears members that are about to be without a leader. It returns a function that waits until one
// of them has asked for a vote.
func (c *changingGroup) watchCandidacy(nodes ...int) (await func()) {
	tap := c.g.Tap()
	if tap == nil {
		return func() {
			c.Sleep(electionTime / 2)
			c.RecordUntested(unreadable + c.names(nodes...) + " became a candidate")
		}
	}
	var asked atomic.Bool
	tap.SetPolicy(func(m *raftwatch.Call) wiretap.MessageFate {
		if slices.Contains(nodes, m.From) && !m.FromLeader() {
			asked.Store(true)
		}
		return wiretap.MessageFate{}
	})
	return func() {
		if !c.Within(c.Limit(), asked.Load) {
			c.RecordUntested(c.names(nodes...) + " had no leader, but did not become a candidate")
		}
		tap.SetPolicy(nil)
	}
}

// withoutElectionOf loses some nodes' requests for votes while f runs.
func (c *changingGroup) withoutElectionOf(nodes []int, f func()) {
	tap := c.g.Tap()
	if tap == nil {
		f()
		c.RecordUntested(unreadable + c.names(nodes...) + " was elected too early")
		return
	}
	tap.LoseIf(func(m *raftwatch.Call) bool { return slices.Contains(nodes, m.From) && !m.FromLeader() })
	defer tap.SetPolicy(nil)
	f()
}

// catchUpBySnapshot calls catchUp, during which a node should be sent a snapshot.
func (c *changingGroup) catchUpBySnapshot(node int, catchUp func()) {
	switch tap := c.g.Tap(); {
	case tap == nil:
		catchUp()
		c.RecordUntested(unreadable + c.names(node) + " was sent a snapshot")
	case lastSnapshotSent(tap, node, catchUp) == nil:
		c.RecordUntested(c.names(node) + " caught up without an InstallSnapshot")
	}
}

// lastSnapshotSent returns the last snapshot that a node is sent while catchUp runs, or nil.
func lastSnapshotSent(tap *wiretap.Network, node int, catchUp func()) *raftwatch.Call {
	sent := testbed.WatchFor(tap, func(m *raftwatch.Call, _ raftwatch.Reply) bool {
		return m.To == node && m.Kind == raftwatch.InstallSnapshot
	})
	catchUp()
	return sent()
}
