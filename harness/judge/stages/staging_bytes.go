package stages

import (
	"slices"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/real"
)

// This file stages the moments of staging.go for a store whose messages cannot be read. It sees
// only how many bytes pass, so it cannot tell whether a moment has come about.

func killVoterByBytes(c *rig.Cluster, net wiring) vote {
	r, old := c.R, c.Leader
	first, voter := c.Followers()
	c.Node(old).KillAsFault("kill -9 of the leader, and of " + rig.NodeName(voter))
	c.Node(voter).Kill()

	answers := bytesSent(c, voter, first)
	startWhenAskedByBytes(c, voter, first, 1)
	c.Links[rig.NodeLink{From: first, To: voter}].Delay(real.ToServer, 50*time.Millisecond) // time to kill the voter
	r.Within(rig.OpTimeout, "", func() bool { return bytesSent(c, voter, first) > answers })
	r.Sleep(10 * time.Millisecond) // the vote arrives
	r.RecordFault(rig.NodeName(voter), "the voter is killed as soon as it has voted for "+rig.NodeName(first))
	net.connectOnly(old, voter)
	c.Node(voter).Kill()
	return vote{candidate: first, voter: voter}
}

// startWhenAskedByBytes starts candidate, if it is down. It starts voter as soon as the candidate has tried
// to reach it in the given number of elections. So the candidate asks long before the voter's own
// timer runs out.
func startWhenAskedByBytes(c *rig.Cluster, voter, candidate, elections int) {
	link := c.Links[rig.NodeLink{From: candidate, To: voter}]
	link.Freeze()
	link.Break()
	before := link.Accepted()
	if c.Node(candidate).Process.Ended() {
		c.Start(candidate)
	}
	c.R.Within(rig.OpTimeout, "", func() bool { return link.Accepted() >= before+elections })
	c.Start(voter)
	c.R.Must(link.Pass())
}

func awaitLaterTermByBytes(c *rig.Cluster, old, other int, reconnect func()) {
	before := bytesSent(c, other, old)
	reconnect()
	c.R.Within(rig.OpTimeout, "", func() bool { return bytesSent(c, other, old) > before })
}

func holdBackByBytes(c *rig.Cluster, link rig.NodeLink, size int) (deliver func()) {
	release := c.Links[link].Detain(size / 2)
	return func() {
		release()
		c.R.Sleep(50 * time.Millisecond)
	}
}

// awaitHeartbeats returns the first of the links to carry a steady stream of messages, which is the
// sign of a leader. If none does in time, it returns the busiest.
func awaitHeartbeats(c *rig.Cluster, links ...rig.NodeLink) rig.NodeLink {
	const steady = 8
	carried, messages := make([]int64, len(links)), make([]int, len(links))
	c.R.Within(rig.OpTimeout, "", func() bool {
		for i, link := range links {
			now := c.Links[link].Carried(real.ToServer)
			if now > carried[i] {
				messages[i]++
			}
			carried[i] = now
		}
		return slices.Max(messages) > steady
	})
	return links[slices.Index(messages, slices.Max(messages))]
}

// bytesSent returns how much one node has said to another, whichever of them made the connection.
func bytesSent(c *rig.Cluster, from, to int) int64 {
	return c.Links[rig.NodeLink{From: from, To: to}].Carried(real.ToServer) + c.Links[rig.NodeLink{From: to, To: from}].Carried(real.ToClient)
}
