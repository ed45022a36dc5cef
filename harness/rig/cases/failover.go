package cases

import "zeyrho/harness/rig"

// ForceFailover kills the leader and, once another node leads, restarts it.
func ForceFailover(c *rig.Cluster) {
	old := c.Leader
	c.Kill()
	c.AwaitNewLeader()
	c.Start(old)
}

// DropRepliesAndKillLeader is ForceFailover, after the leader's replies have been lost for a while.
func DropRepliesAndKillLeader(c *rig.Cluster) {
	c.AwaitLeader()
	link := c.ClientProxies[c.Leader-1]
	drop(c.R, link, 1<<20, "PUT", "DELETE", "POST")
	link.Freeze() // so that clients find nobody there for a while
	ForceFailover(c)
	c.R.Must(link.Pass())
}
