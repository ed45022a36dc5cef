package scenario

import (
	"fmt"
	"strings"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/internal/guide"
)

// The scenarios in this file kill nodes that the reader wrote.

func allDieQuestion() Scenario {
	return Scenario{
		Name: "all-die", Question: "Nodes are killed, one at a time and all at once: do they come back with all their data?",
		Cells: []Cell{{Run: killNodes, Patience: opTimeout, Checkers: with(durableCheckers(6), check.Coverage(check.Need{OK: 150, Faults: []string{"kill -9"}}))}},
	}
}

func lostReplyAndFailoverQuestion() Scenario {
	const workers, each = 4, 30
	run := func(r *Run) {
		c := r.cluster()
		lose := Fault{Text: "the leader's replies are lost; then kill -9, and another node leads", Do: func() {
			c.findLeader()
			c.dropRepliesAndKillLeader()
		}}
		r.loadContended(workers, 2, each, keys(3), r.spreadFaults(2, workers*each, lose)...)
	}
	return Scenario{
		Name:     "lost-reply-and-failover",
		Question: "The reply is lost, the leader dies, and the client asks its successor: is the write applied once?",
		Cells:    []Cell{{Run: run, Patience: opTimeout, Checkers: durableCheckers(workers)}},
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
func killNodes(r *Run) {
	const workers, times = 6, 6
	c, each := r.cluster(), r.scaled(60)
	c.askLoneLeader()
	var faults []Fault
	for i, at := range r.faultPoints(times, workers*each) {
		follower := 2 + r.rng.IntN(c.group.Nodes-1)
		who := [][]int{{1}, {follower}, c.group.Except()}[i%3]
		r.rng.Shuffle(len(who), func(i, j int) { who[i], who[j] = who[j], who[i] })
		faults = append(faults, Fault{At: at, Node: nodeName(who[0]), Text: fmt.Sprintf("kill -9, and restart: %s", nodeNames(who)), Do: func() {
			for _, n := range who {
				c.node(n).kill()
			}
			for _, n := range who {
				c.start(n)
			}
		}})
	}
	r.loadContended(workers, 3, each, keys(4), faults...)
}

// askLoneLeader kills every node and reads from the leader before the others are back. No quorum can
// tell it what is committed, so it may keep silent. But it must not answer from a store that is behind.
func (c *cluster) askLoneLeader() {
	const key = "early"
	r, leader := c.r, c.leader
	a, b := c.followers()
	r.load("warm-up", 1, func(w *worker) { w.put(key, w.value(), nil) })
	r.rec.Phase("alone")
	r.recordFault(nodeName(leader), "kill -9 of every node; the leader is restarted first, and asked")
	c.killAll()
	c.start(leader)
	r.getOnce(500*time.Millisecond, c.node(leader).addr, key)
	c.start(a)
	c.start(b)
	c.awaitLeader()
}

// nodeNames returns the names of the given nodes, separated by commas.
func nodeNames(who []int) string {
	var all []string
	for _, n := range who {
		all = append(all, nodeName(n))
	}
	return strings.Join(all, ", ")
}
