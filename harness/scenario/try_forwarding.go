package scenario

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"zeyrho/harness/check"
)

// This file finds the leader of a cluster that the reader wrote, even if its followers pass
// requests on and so answer as if they led.

// findLeader sets c.leader to the node that really leads. All nodes must be running and connected.
// If there is no telling, the run is inconclusive: a fault that hits a follower proves nothing.
func (c *cluster) findLeader() {
	c.awaitLeader()
	if c.messagesReadable() {
		if leader, _ := c.tap().Leader(); leader != 0 {
			c.leader = leader
			return
		}
	}

	a, b := c.followers()
	if c.r.adapter.termAsLeader(c, a) == 0 && c.r.adapter.termAsLeader(c, b) == 0 {
		return
	}
	err := c.r.within(opTimeout, "", func() bool {
		hub, ok := c.leaderByTraffic()
		if ok {
			c.leader = hub
		}
		return ok
	})
	c.r.exitIfAborted()
	if err != nil {
		c.r.must(errors.New("several nodes answer writes, and their traffic does not show which of them leads, so the harness cannot aim at the leader. Have the others answer writes with 503"))
	}
}

// leaderByTraffic sends large writes that change nothing to every node, and returns the node through which the
// traffic goes: followers talk to their leader, but hardly to each other. ok is false if no node
// stands out.
func (c *cluster) leaderByTraffic() (node int, ok bool) {
	const rounds, standsOut = 3, 4
	// bypassing returns how much the other nodes have said to each other.
	bypassing := func(i int) (sum int64) {
		for _, from := range c.group.Except(i) {
			for _, to := range c.group.Except(i, from) {
				sum += c.bytesSent(from, to)
			}
		}
		return sum
	}
	all, bytes := slices.Clone(c.group.Members), map[int]int64{}
	for _, i := range all {
		bytes[i] = -bypassing(i)
	}
	for round := range rounds {
		for _, i := range all {
			c.r.curl(noOpWrite(check.MakeValue(i, round, 2000)), c.node(i).addr)
		}
		c.r.sleep(30 * time.Millisecond) // heartbeats count, too
	}
	for _, i := range all {
		bytes[i] += bypassing(i)
	}
	slices.SortFunc(all, func(i, j int) int { return cmp.Compare(bytes[i], bytes[j]) })
	return all[0], standsOut*bytes[all[0]] < bytes[all[1]]
}
