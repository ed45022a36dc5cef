package matrix

import (
	"fmt"
	"slices"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// This file asks our nodes about themselves: who leads, who votes, and whether they have come to rest.

// convergenceCheckers holds the checkers that a cluster must pass in the end: all nodes have the same data.
var convergenceCheckers = []check.Checker{check.Agree(clusterSize), check.Converge(clusterSize, rig.OpTimeout)}

// WaitForLeader does nothing before step 07: there, the harness chose the leader.
func (a *adapter) WaitForLeader(c *rig.Cluster, but []int) error {
	if !hasFailover(c.R) {
		return nil
	}
	return c.R.Until("a node leads", func() bool { return noteLeader(c, but...) })
}

// noteLeader asks every running node that is not in but, and reports whether any of them leads. If so,
// it sets c.Leader to the leader of the latest term.
func noteLeader(c *rig.Cluster, but ...int) bool {
	latest := 0
	for _, n := range c.Running() {
		if slices.Contains(but, n.ID) {
			continue
		}
		if term := termAsLeader(c, n.ID); term > latest {
			latest, c.Leader = term, n.ID
		}
	}
	adapterOf(c.R).leaderTerm = latest
	return latest > 0
}

// termAsLeader returns the number of the term that node i leads, or 0 if it does not lead.
func termAsLeader(c *rig.Cluster, i int) (number int) {
	if s, err := status(c, i); err == nil && s.Role == "leader" {
		fmt.Sscan(s.Term, &number)
	}
	return number
}

// awaitAllVoters waits until every node is a voter. Until then, losing a single disk may be too much.
func awaitAllVoters(c *rig.Cluster) {
	c.AwaitLeader()
	// A change takes effect as soon as it is in a log, so every log must have it. Otherwise, if the
	// leader were lost now, the others would count without it.
	c.R.Await("every node is a voter", func() bool {
		return !slices.ContainsFunc(c.Running(), func(n *rig.Server) bool { return voters(c, n.ID) != len(c.Group.Members) })
	})
}

// voters returns the number of voters according to node i's log, or 0 if the node does not answer.
func voters(c *rig.Cluster, i int) int {
	type member struct{ Counts bool }
	var all []member
	if getJSON(c, i, "/members", &all) != nil {
		return 0
	}
	return slicesx.Count(all, func(m member) bool { return m.Counts })
}

// awaitConvergence waits, for a limited time, until all running nodes have the same data. It records how far
// they get, and check.Converge judges that.
func awaitConvergence(c *rig.Cluster) {
	noted := map[int]history.Event{}
	for end := time.Now().Add(2 * rig.OpTimeout); time.Now().Before(end) && c.R.Ctx.Err() == nil && !converged(c, noted); {
		c.R.Sleep(20 * time.Millisecond)
	}
	for _, e := range noted {
		e.Role = history.Unseen
		c.R.Rec.Event(e)
	}
	c.R.ExitIfAborted()
}

// converged asks each running node once and records any change since noted. It reports whether they
// have all caught up and agree.
func converged(c *rig.Cluster, noted map[int]history.Event) bool {
	all := map[nodeStatus]bool{}
	for _, n := range c.Running() {
		s, err := status(c, n.ID)
		if err != nil {
			all[nodeStatus{}] = true
			continue
		}
		e := s.event(n.Name)
		if old := noted[n.ID]; old.Positions == nil || *e.Positions != *old.Positions || e.Term != old.Term || e.Role != old.Role {
			c.R.Rec.Event(e)
			noted[n.ID] = e
		}
		all[nodeStatus{Last: s.Last, Term: s.Term}] = true
		if s.Last != s.Synced || s.Last != s.Committed || s.Last != s.Applied || s.Role == "starting" {
			all[nodeStatus{}] = true
		}
	}
	return len(all) == 1 && !all[nodeStatus{}]
}

// nodeStatus is a node's own report of its status.
type nodeStatus struct {
	Role                             string
	Term                             string `json:"epoch"`
	Last, Synced, Committed, Applied uint64
}

func status(c *rig.Cluster, i int) (s nodeStatus, err error) { return s, getJSON(c, i, "/status", &s) }

func (s nodeStatus) event(node string) history.Event {
	return history.Event{
		Kind: history.Position, Node: node, Role: s.Role, Term: s.Term,
		Positions: &history.Positions{Written: s.Last, Synced: s.Synced, Committed: s.Committed, Applied: s.Applied},
	}
}

// ScanReplicas asks every node of a single cluster for all its data, and then for its counters.
func (a *adapter) ScanReplicas() bool {
	c, ok := a.run.OnlyCluster()
	if !ok {
		return false
	}
	c.R.Rec.Phase(check.Quiet)
	awaitConvergence(c)
	for _, n := range c.Nodes {
		c.R.RunWorker(func(w *rig.Worker) {
			w.KnownNodes, w.Level = []int{n.ID}, "stale"
			w.ScanAll()
		})
	}
	if a.cell.Expect == Pass { // otherwise writes may wait for ever
		a.seenIdle = awaitIdle(c)
	}
	return true
}

// counters are the members of a node's status that must be zero at rest.
type counters struct {
	InFlight    int `json:"in_flight"`
	QueuedBytes int `json:"queued_bytes"`
	Pending     int `json:"pending"`
}

// awaitIdle waits until every counter of the running nodes is zero. It records and reports whether that happened.
func awaitIdle(c *rig.Cluster) bool {
	var state string
	err := c.R.Until("every counter is zero", func() bool {
		for _, n := range c.Running() {
			var now counters
			if err := getJSON(c, n.ID, "/status", &now); err != nil || now != (counters{}) {
				state = fmt.Sprintf("%s counts %d requests in flight, %d bytes in its queue and %d pending writes%s", n.Name, now.InFlight, now.QueuedBytes, now.Pending, describe.ErrorSuffix(err))
				return false
			}
		}
		state = "every counter is zero"
		return true
	})
	c.R.ExitIfAborted()
	c.R.ExpectAwaited(cause.RestChecker, err, "after the last request, %s", state)
	return err == nil
}

// DescribeNodes says who leads a single cluster, and what each node waits for.
func (a *adapter) DescribeNodes() string {
	c, ok := a.run.OnlyCluster()
	if !ok {
		return ""
	}
	nodes := make([]describe.Node, len(c.Nodes))
	for i, n := range c.Nodes {
		nodes[i].Name = n.Name
		if err := getJSON(c, n.ID, "/status", &nodes[i]); err != nil && !n.Process.Ended() {
			nodes[i].Alarm = "it runs, but " + err.Error()
		}
	}
	return describe.Cluster(nodes)
}
