package membership

import "slices"

// This file looks again at the members, after the power failure that ends every test. Nobody can ask a node for its
// list, so it shows only in which nodes can serve together.

func (c *changingGroup) lookAgain() {
	if len(c.lastServers) > 0 && slices.Equal(c.lastServers, c.running(c.lastSide)) {
		c.Suspect("These nodes were a quorum until they were restarted. A node must find the same list on its disk that it was using: the last one in its log or, failing that, the one that was committed when it took its snapshot.", func() {
			c.serves(c.lastServers...)
		})
	}
	c.Heal(c.g)
	if c.lastAsked == nil || slices.Equal(c.lastAsked, c.members) { // otherwise either list may hold
		c.checkQuorum()
	}
}

// checkQuorum leaves the leader with one member too few, however many other machines it reaches, and then with just enough.
func (c *changingGroup) checkQuorum() {
	const hint = "This came after the last restart. A quorum is more than half of the latest list, which a node must find in its log or its snapshot."
	leader, followers := c.settle(c.g.Running()...)
	followers = c.shuffled(followers)
	needed := len(c.members) / 2
	if needed == 0 || needed > len(followers) || c.g.Addr(leader) == "" {
		return
	}

	tooFew := with(slices.Concat(followers[:needed-1], c.running(c.g.Except(c.members...))), leader)
	c.Split(c.g, tooFew)
	c.Suspect(hint, func() { c.servesNot(commitTime/2, tooFew...) })
	enough := with(followers[:needed], leader)
	c.Split(c.g, enough)
	c.Suspect(hint, func() { c.serves(enough...) })
}

// running returns those of nodes that are up.
func (c *changingGroup) running(nodes []int) []int {
	return without(with(nodes), c.g.Except(c.g.Running()...)...)
}
