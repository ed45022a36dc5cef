package stages

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
)

// This file finds the leader of a cluster that the reader wrote, even if its followers pass
// requests on and so answer as if they led.

// findLeader sets c.Leader to the node that really leads. All nodes must be running and connected.
// If there is no telling, the run is inconclusive: a fault that hits a follower proves nothing.
func findLeader(c *rig.Cluster) {
	c.AwaitLeader()
	if messagesReadable(c) {
		if leader, _ := tap(c).Leader(); leader != 0 {
			c.Leader = leader
			return
		}
	}

	a, b := c.Followers()
	if !answersAsLeader(c.Node(a)) && !answersAsLeader(c.Node(b)) {
		return
	}
	writes := 0
	writeLarge := func(node int) {
		writes++
		c.R.Curl(noOpWrite(check.MakeValue(node, writes, 2000)), c.Node(node).Addr)
	}
	found := c.R.HoldsWithin(rig.OpTimeout, func() bool {
		hub, ok := leaderByTraffic(c, c.Group.Members, writeLarge)
		if ok {
			c.Leader = hub
		}
		return ok
	})
	if !found {
		c.R.Must(errors.New("several nodes answer writes, and their traffic does not show which of them leads, so the harness cannot aim at the leader. Have the others answer writes with 503"))
	}
}

// findRoles is findLeader for a group of three. It returns the leader and its followers.
func findRoles(c *rig.Cluster) (leader, a, b int) {
	findLeader(c)
	a, b = c.Followers()
	return c.Leader, a, b
}

// leaderByTraffic calls write a few times for each of nodes, and returns the node through which the
// traffic goes: followers talk to their leader, but hardly to each other. ok is false if no node
// stands out.
func leaderByTraffic(c *rig.Cluster, nodes []int, write func(node int)) (node int, ok bool) {
	const rounds, standsOut = 3, 4
	if len(nodes) == 1 {
		return nodes[0], true
	}
	// bypassing returns how much the other nodes have said to each other.
	bypassing := func(i int) (sum int64) {
		for _, from := range c.Group.Except(i) {
			for _, to := range c.Group.Except(i, from) {
				sum += bytesSent(c, from, to)
			}
		}
		return sum
	}
	all, bytes := slices.Clone(nodes), map[int]int64{}
	for _, i := range all {
		bytes[i] = -bypassing(i)
	}
	for range rounds {
		for _, i := range all {
			write(i)
		}
		c.R.Sleep(30 * time.Millisecond) // heartbeats count, too
	}
	for _, i := range all {
		bytes[i] += bypassing(i)
	}
	slices.SortFunc(all, func(i, j int) int { return cmp.Compare(bytes[i], bytes[j]) })
	return all[0], standsOut*bytes[all[0]] < bytes[all[1]]
}
