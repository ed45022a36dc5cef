package stages

import (
	"fmt"
	"strings"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/internal/judge/guide"
	"zeyrho/harness/internal/rig"
)

// The scenarios in this file kill nodes that the reader wrote.

func allDieQuestion() rig.Scenario {
	return rig.Scenario{
		Name: "all-die", Question: "Nodes are killed, one at a time and all at once: do they come back with all their data?",
		Cells: []rig.Cell{{Run: killNodes, Patience: rig.OpTimeout, Checkers: rig.With(rig.DurableCheckers(6), check.Coverage(check.Need{OK: 150, Faults: []string{"kill -9"}}))}},
	}
}

func lostReplyAndFailoverQuestion() rig.Scenario {
	const workers, each = 4, 30
	run := func(r *rig.Run) {
		c := r.Cluster()
		lose := rig.Fault{Text: "the leader's replies are lost; then kill -9, and another node leads", Do: func() {
			findLeader(c)
			c.DropRepliesAndKillLeader()
		}}
		r.LoadContended(workers, 2, each, rig.Keys(3), r.SpreadFaults(2, workers*each, lose)...)
	}
	return rig.Scenario{
		Name:     "lost-reply-and-failover",
		Question: "The reply is lost, the leader dies, and the client asks its successor: is the write applied once?",
		Cells:    []rig.Cell{{Run: run, Patience: rig.OpTimeout, Checkers: rig.DurableCheckers(workers)}},
		Hints: guide.Hints{
			ByChecker: guide.ForCheckers(
				"The client sent the same Idempotency-Key to the next leader. Every node must know the sessions, so they must go through the log.",
				"retried", "counter", "sessions",
			),
		},
	}
}

// killNodes has workers write while nodes are killed and restarted: the first node, then another,
// then all of them in random order. Before that, the leader comes back alone.
func killNodes(r *rig.Run) {
	const workers, times = 6, 6
	c, each := r.Cluster(), r.Scaled(60)
	askLoneLeader(c)
	var faults []rig.Fault
	for i, at := range r.FaultPoints(times, workers*each) {
		follower := 2 + r.Rand.IntN(c.Group.Nodes-1)
		who := [][]int{{1}, {follower}, c.Group.Except()}[i%3]
		r.Rand.Shuffle(len(who), func(i, j int) { who[i], who[j] = who[j], who[i] })
		faults = append(faults, rig.Fault{At: at, Node: rig.NodeName(who[0]), Text: fmt.Sprintf("kill -9, and restart: %s", nodeNames(who)), Do: func() {
			for _, n := range who {
				c.Node(n).Kill()
			}
			for _, n := range who {
				c.Start(n)
			}
		}})
	}
	r.LoadContended(workers, 3, each, rig.Keys(4), faults...)
}

// askLoneLeader kills every node and reads from the leader before the others are back. No quorum can
// tell it what is committed, so it may keep silent. But it must not answer from a store that is behind.
func askLoneLeader(c *rig.Cluster) {
	const key = "early"
	r, leader := c.R, c.Leader
	a, b := c.Followers()
	r.Load("warm-up", 1, func(w *rig.Worker) { w.Put(key, w.Value(), nil) })
	r.Rec.Phase("alone")
	r.RecordFault(rig.NodeName(leader), "kill -9 of every node; the leader is restarted first, and asked")
	killAll(c)
	c.Start(leader)
	r.GetOnce(500*time.Millisecond, c.Node(leader).Addr, key)
	c.Start(a)
	c.Start(b)
	c.AwaitLeader()
}

// nodeNames returns the names of the given nodes, separated by commas.
func nodeNames(who []int) string {
	var all []string
	for _, n := range who {
		all = append(all, rig.NodeName(n))
	}
	return strings.Join(all, ", ")
}
