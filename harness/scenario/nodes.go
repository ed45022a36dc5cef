package scenario

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"strings"

	"zeyrho/harness/check"
)

// The scenarios in this file kill, stop and damage the nodes of a cluster.

// killNodes has workers write while nodes are killed and restarted: the leader, then a follower,
// then all of them in random order.
func killNodes(r *Run) {
	const workers, times = 6, 6
	c, each := r.sys.(*cluster), r.scaled(60)
	var faults []Fault
	for i, at := range r.drawn(times, workers*each) {
		follower := 2 + r.rng.IntN(nodes-1)
		who := [][]int{{1}, {follower}, {1, 2, 3}}[i%3]
		r.rng.Shuffle(len(who), func(i, j int) { who[i], who[j] = who[j], who[i] })
		faults = append(faults, Fault{At: at, Node: nodeName(who[0]), Text: fmt.Sprintf("kill -9, and restart: %s", names(who)), Do: func() {
			for _, n := range who {
				c.node(n).kill()
			}
			for _, n := range who {
				c.start(n)
			}
		}})
	}
	r.contest(workers, 3, each, keys(4), faults...)
}

// names returns the names of the given nodes, separated by commas.
func names(who []int) string {
	var all []string
	for _, n := range who {
		all = append(all, nodeName(n))
	}
	return strings.Join(all, ", ")
}

// dieUnheard loses the leader's replies and kills it. Once another node leads, it brings the old
// leader back with its disk.
func (c *cluster) dieUnheard() {
	c.find()
	link := c.fronts[c.leader-1]
	c.r.drop(link, 1<<20, "PUT", "DELETE", "POST")
	link.Freeze() // so that clients find nobody there for a while
	c.succeed()
	c.r.must(link.Pass())
}

// succeed kills the leader and, once another node leads, restarts it.
func (c *cluster) succeed() {
	old := c.leader
	c.kill()
	c.replaced()
	c.start(old)
}

// rollNodes asks each node in turn to stop, then restarts it: first the followers, then the leader.
func rollNodes(r *Run) {
	const workers = 4
	c, each := r.sys.(*cluster), r.scaled(60)
	var faults []Fault
	for i, at := range r.drawn(nodes, workers*each) {
		n, want := i+2, []int{http.StatusTemporaryRedirect}
		if i == nodes-1 {
			n, want = 1, []int{http.StatusNoContent}
		}
		if c.survives() { // we cannot know who leads by then, or whether it has handed over yet
			want = []int{http.StatusNoContent, http.StatusTemporaryRedirect}
		}
		faults = append(faults, Fault{At: at, Node: nodeName(n), Text: "SIGTERM in the middle of requests, and restart", Do: func() {
			r.restartGently(c.node(n), func() { c.start(n) }, want...)
		}})
	}
	r.load("faults", workers, mixed(each, keys(4)), faults...)
	r.recovers(workers, keys(4)...)
	r.openQuestions(workers)
}

func hastyPromotion() Scenario {
	return Scenario{
		Name:     "hasty-promotion",
		Question: "An operator promotes the node with the longest log while the leader is still writing: is anything lost?",
		Cells: each(clustered[:2], Cell{
			World: Real, Expect: Pass, Run: promoteInHaste,
			Checkers: with(with(kept(4), replicated...), check.Coverage(check.Need{OK: 200, Faults: []string{"an operator"}})),
		}),
	}
}

// promoteInHaste plays an operator who can reach only the followers. The operator types what step
// 05's status command advises when nobody leads.
func promoteInHaste(r *Run) {
	const workers = 4
	c, each := r.sys.(*cluster), r.scaled(60)
	r.contest(workers, 2, each, keys(60), r.spread(1, workers*each, Fault{
		Text: "an operator, who does not reach the leader, types: promote longest", Do: func() {
			shell := exec.CommandContext(r.ctx, r.program(), "-connect", c.addresses(2, 3))
			shell.Env = append(os.Environ(), r.lab.env...)
			shell.Stdin = strings.NewReader("promote longest\n")
			said, _ := shell.Output() // its status is 1 if it was refused
			if len(said) == 0 {
				r.must(fmt.Errorf("the shell of %s says nothing", r.program()))
			}
			r.note("", "the answer: %s", strings.TrimSpace(string(said)))
		},
	})...)
}
