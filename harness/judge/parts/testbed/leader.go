package testbed

import (
	"slices"
	"time"
)

// This file finds the node that really leads. A follower that forwards requests answers as if it led, and a fault
// that hits it proves nothing about leaders.

// FindLeader waits until g can commit, and returns its leader.
func (s *Script) FindLeader(g *Group) int {
	s.AwaitLeader(g)
	return s.LeaderAmong(g, g.Running())
}

// LeaderAmong returns the leader of some nodes that have just served a request. The next requests go to it first.
// If there is no telling, it records an untested part and returns the node that answered.
func (s *Script) LeaderAmong(g *Group, nodes []int) int {
	leader := g.Leader()
	servesToo := func(node int) bool { return node != leader && s.serves(g, node) }
	if tap := g.Tap(); tap != nil {
		if seen, _ := tap.Leader(); slices.Contains(nodes, seen) {
			leader = seen
		}
	} else if slices.ContainsFunc(nodes, servesToo) {
		if hub, found := s.awaitHub(g, nodes); found {
			leader = hub
		} else {
			s.RecordUntested("several nodes answer writes, and their traffic did not show which of them leads, so a fault may have missed the leader")
		}
	}
	g.leader.Store(int64(leader))
	return leader
}

func (s *Script) serves(g *Group, node int) bool {
	return s.Send(g, node, OpenSession(), time.Second+s.lab.Slack()).OK()
}

// awaitHub sends writes to nodes until one of them stands out; see Processes.Hub.
func (s *Script) awaitHub(g *Group, nodes []int) (hub int, found bool) {
	if len(g.Running()) < 3 {
		return 0, false // between two nodes, no message bypasses either
	}
	const patience = 2 * time.Second
	write := func(node int) { s.serves(g, node) }
	s.Within(patience+s.lab.Slack(), func() bool {
		hub, found = g.processes.Hub(nodes, write)
		return found
	})
	return hub, found
}
