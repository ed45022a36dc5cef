package rig

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/rig/topology"
	"zeyrho/harness/util/slicesx"
)

// Cluster is a group of nodes. Every way from one node to another leads through a proxy of its own, so each can
// be broken separately. Clients reach each node through a proxy, too.
//
// Nodes are numbered from 1. Only one goroutine at a time starts and stops them: either the run's
// own, or the goroutine that carries out the faults.
type Cluster struct {
	R             *Run
	Group         topology.Group
	Nodes         []*Server
	ClientProxies []*real.Proxy
	Links         map[NodeLink]*real.Proxy
	Leader        int // the node that was last made leader, or last seen leading
	Attached      any // belongs to the adapter
}

// NodeLink is the route that messages take from one node to another.
type NodeLink struct{ From, To int }

// NodeName returns what the history calls node i.
func NodeName(i int) string { return fmt.Sprintf("n%d", i) }

// Node returns node i.
func (c *Cluster) Node(i int) *Server { return c.Nodes[i-1] }

// Running returns the nodes that are up.
func (c *Cluster) Running() []*Server {
	return slices.DeleteFunc(slices.Clone(c.Nodes), func(n *Server) bool { return n.Process.Ended() })
}

// Followers returns the two members after the leader. In a group of three, those are all its followers.
func (c *Cluster) Followers() (a, b int) {
	a = c.Group.NextMember(c.Leader)
	return a, c.Group.NextMember(a)
}

// AwaitLeader waits until a node leads, ignoring the nodes in but, and sets c.Leader. It ends the run if none does.
func (c *Cluster) AwaitLeader(but ...int) { c.R.Must(c.WaitForLeader(but...)) }

// WaitForLeader is like AwaitLeader, but returns an error if no node leads.
func (c *Cluster) WaitForLeader(but ...int) error { return c.R.adapter.WaitForLeader(c, but) }

// AwaitNewLeader waits until some node other than c.Leader leads.
func (c *Cluster) AwaitNewLeader() { c.AwaitLeader(c.Leader) }

// Start starts nodes one after another, with whatever is left on their disks.
func (c *Cluster) Start(nodes ...int) {
	for _, i := range nodes {
		c.Node(i).Start()
	}
}

// KillAndRestart kills node i and starts it again.
func (c *Cluster) KillAndRestart(i int) {
	c.Node(i).Kill()
	c.Start(i)
}

// Kill ends the leader.
func (c *Cluster) Kill() { c.Node(c.Leader).Kill() }

// KillAll ends every node.
func (c *Cluster) KillAll() {
	for _, n := range c.Nodes {
		n.Kill()
	}
}

// Restart brings the leader back. Another node may have taken over by then.
func (c *Cluster) Restart() {
	c.Start(c.Leader)
	c.AwaitLeader()
}

// Addresses returns the URLs at which clients reach the given nodes, separated by commas.
func (c *Cluster) Addresses(among ...int) string {
	urls := slicesx.Map(among, func(i int) string { return c.ClientProxies[i-1].URL() })
	return strings.Join(urls, ",")
}

// FaultLinks applies do to the proxies of links. It returns a function that repairs them.
func (c *Cluster) FaultLinks(what string, links []NodeLink, do func(*real.Proxy)) (repair func()) {
	var over []func()
	for _, w := range links {
		over = append(over, c.R.Rec.Lasting(history.Event{Kind: history.Fault, Node: NodeName(w.From), To: NodeName(w.To), Text: what}))
		do(c.Links[w])
	}
	return func() {
		for i, w := range links {
			c.R.Must(c.Links[w].Pass())
			over[i]()
		}
	}
}

// Freeze stops all traffic through p.
func Freeze(p *real.Proxy) { p.Freeze() }

// Isolate cuts node i off from the others. It returns a function that reconnects it.
func (c *Cluster) Isolate(i int) (repair func()) {
	return c.FaultLinks("nothing arrives", c.LinksOf(i), Freeze)
}

// BreakLinks breaks the connections to and from node i. Messages that were held up are lost.
func (c *Cluster) BreakLinks(i int) {
	for _, link := range c.LinksOf(i) {
		c.Links[link].Break()
	}
}

// LinksFrom returns the links from node i to every other node.
func (c *Cluster) LinksFrom(i int) []NodeLink {
	return slicesx.Map(c.Group.Except(i), func(other int) NodeLink { return NodeLink{i, other} })
}

// LinksTo returns the links to node i from every other node.
func (c *Cluster) LinksTo(i int) []NodeLink {
	return slicesx.Map(c.LinksFrom(i), func(w NodeLink) NodeLink { return NodeLink{w.To, w.From} })
}

// LinksOf returns the links to and from node i.
func (c *Cluster) LinksOf(i int) []NodeLink { return append(c.LinksFrom(i), c.LinksTo(i)...) }
