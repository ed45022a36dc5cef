package scenario

import (
	"slices"
	"time"

	"zeyrho/harness/real"
)

// This file stages the moments of try_staging.go for a store whose messages cannot be read. It sees
// only how many bytes pass, so it cannot tell whether a moment has come about.

func (c *cluster) killVoterByBytes(net wiring) vote {
	r, old := c.r, c.leader
	first, voter := c.followers()
	r.recordFault(nodeName(old), "kill -9 of the leader, and of "+nodeName(voter))
	c.kill()
	c.node(voter).kill()

	answers := c.bytesSent(voter, first)
	c.startWhenAskedByBytes(voter, first, 1)
	c.links[nodeLink{first, voter}].Delay(real.ToServer, 50*time.Millisecond) // time to kill the voter
	r.within(opTimeout, "", func() bool { return c.bytesSent(voter, first) > answers })
	r.sleep(10 * time.Millisecond) // the vote arrives
	r.recordFault(nodeName(voter), "the voter is killed as soon as it has voted for "+nodeName(first))
	net.connectOnly(old, voter)
	c.node(voter).kill()
	return vote{candidate: first, voter: voter}
}

// startWhenAskedByBytes starts candidate, if it is down. It starts voter as soon as the candidate has tried
// to reach it in the given number of elections. So the candidate asks long before the voter's own
// timer runs out.
func (c *cluster) startWhenAskedByBytes(voter, candidate, elections int) {
	link := c.links[nodeLink{candidate, voter}]
	link.Freeze()
	link.Break()
	before := link.Accepted()
	if c.node(candidate).server.Ended() {
		c.start(candidate)
	}
	c.r.within(opTimeout, "", func() bool { return link.Accepted() >= before+elections })
	c.start(voter)
	c.r.must(link.Pass())
}

func (c *cluster) awaitLaterTermByBytes(old, other int, reconnect func()) {
	before := c.bytesSent(other, old)
	reconnect()
	c.r.within(opTimeout, "", func() bool { return c.bytesSent(other, old) > before })
}

func (c *cluster) holdBackByBytes(link nodeLink, size int) (deliver func()) {
	release := c.links[link].Detain(size / 2)
	return func() {
		release()
		c.r.sleep(50 * time.Millisecond)
	}
}

// awaitHeartbeats returns the first of the links to carry a steady stream of messages, which is the
// sign of a leader. If none does in time, it returns the busiest.
func (c *cluster) awaitHeartbeats(links ...nodeLink) nodeLink {
	const steady = 8
	carried, messages := make([]int64, len(links)), make([]int, len(links))
	c.r.within(opTimeout, "", func() bool {
		for i, link := range links {
			now := c.links[link].Carried(real.ToServer)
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
func (c *cluster) bytesSent(from, to int) int64 {
	return c.links[nodeLink{from, to}].Carried(real.ToServer) + c.links[nodeLink{to, from}].Carried(real.ToClient)
}
