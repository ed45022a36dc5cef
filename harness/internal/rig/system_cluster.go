package rig

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/cause"
	"zeyrho/harness/internal/describe"
	"zeyrho/harness/internal/feature"
	"zeyrho/harness/internal/topology"
	"zeyrho/harness/real"
)

// Cluster is the system of step 05 and later: several nodes. Every way from one node to another
// leads through a proxy of its own, so each can be broken separately. Clients reach each node
// through a proxy, too. The node advertises that proxy's address, so even a redirected client never
// bypasses the proxies.
//
// Nodes are numbered from 1. Only one goroutine at a time starts and stops them: either the run's
// own, or the goroutine that carries out the faults.
type Cluster struct {
	R             *Run
	Group         topology.Group
	Nodes         []*Server
	ClientProxies []*real.Proxy
	Links         map[NodeLink]*real.Proxy
	Attached      any  // belongs to the adapter
	Leader        int  // the node that was last made leader, or last seen leading
	SeenIdle      bool // whether the run has seen it at rest, with every counter zero
	LeaderTerm    int  // the number of that leader's epoch; see awaitLeader
}

// NodeLink is the route that messages take from one node to another.
type NodeLink struct{ From, To int }

// NewCluster sets up the nodes of g and their links. It starts no node.
func NewCluster(r *Run, g topology.Group) *Cluster {
	c := &Cluster{R: r, Group: g, Links: map[NodeLink]*real.Proxy{}, Leader: g.Members[0]}
	for i := range g.Nodes {
		c.add(i + 1)
	}
	return c
}

func NodeName(i int) string { return fmt.Sprintf("n%d", i) }

func (c *Cluster) Node(i int) *Server { return c.Nodes[i-1] }

// open starts the nodes, the first as the leader. It returns once they know each other.
func (c *Cluster) open() {
	if c.HasControlPlane() {
		c.startControlPlane()
	}
	first, inTurn := []string{"-new"}, c.R.Runner.IsDisabled(cause.ConcurrentStarts)
	for i, n := range c.Nodes {
		n.PeerConfig = c.R.Adapter.SetUpPeers(c, i+1)
		n.Launch("127.0.0.1:0", first...)
		first = nil
		if inTurn {
			c.AwaitReady(i + 1)
		}
	}
	if !inTurn {
		for i := range c.Nodes {
			c.AwaitReady(i + 1)
		}
	}
	c.AwaitConvergence()
	c.awaitAllVoters()
}

// HasFailover reports whether the cluster replaces a lost leader by itself.
func (c *Cluster) HasFailover() bool { return feature.Failover.In(c.R.Cell.Column) }

// awaitAllVoters waits until the disks of all nodes count. Until then, losing a single disk may be too much.
func (c *Cluster) awaitAllVoters() {
	if !c.HasFailover() {
		return
	}
	c.AwaitLeader()
	// A change takes effect as soon as it is in a log, so every log must have it. Otherwise, if the
	// leader were lost now, the others would count without it.
	c.R.Await("every node is a voter", func() bool {
		for i, one := range c.Nodes {
			if !one.Process.Ended() && c.R.Adapter.Voters(c, i+1) != len(c.Group.Members) {
				return false
			}
		}
		return true
	})
}

// AwaitLeader waits until a node leads, ignoring the nodes in but, and sets c.leader. Before step 07 it
// does nothing: there, the harness chose the leader.
func (c *Cluster) AwaitLeader(but ...int) { c.R.Must(c.WaitForLeader(but...)) }

// WaitForLeader is like awaitLeader, but returns an error if no node leads.
func (c *Cluster) WaitForLeader(but ...int) error {
	if !c.HasFailover() {
		return nil
	}
	err := c.R.Until("a node leads", func() bool { return c.NoteLeader(but...) })
	return c.explainNoLeader(err, but)
}

// NoteLeader asks every running node that is not in but, and reports whether any of them leads. If so,
// it sets c.leader to the leader of the latest epoch.
func (c *Cluster) NoteLeader(but ...int) bool {
	c.LeaderTerm = 0
	for i, n := range c.Nodes {
		if n.Process.Ended() || slices.Contains(but, i+1) {
			continue
		}
		if number := c.R.Adapter.TermAsLeader(c, i+1); number > c.LeaderTerm {
			c.LeaderTerm, c.Leader = number, i+1
		}
	}
	return c.LeaderTerm > 0
}

// AwaitNewLeader waits until some node other than c.leader leads.
func (c *Cluster) AwaitNewLeader() { c.AwaitLeader(c.Leader) }

// add sets up node i and the links to and from it, without starting it.
func (c *Cluster) add(i int) {
	for other := 1; other < i; other++ {
		c.Links[NodeLink{i, other}], c.Links[NodeLink{other, i}] = c.R.proxy(), c.R.proxy()
	}
	if c.HasControlPlane() {
		c.Links[NodeLink{i, ControlPlaneID}], c.Links[NodeLink{ControlPlaneID, i}] = c.R.proxy(), c.R.proxy()
	}
	c.ClientProxies = append(c.ClientProxies, c.R.proxy())

	name := NodeName(i)
	if c.Group.Name != "" {
		name = c.Group.Name + "." + name
	}
	n := c.R.NewServer(name, slices.Concat([]string{"-id", fmt.Sprint(i), "-peer-listen", "127.0.0.1:0"}, c.snapshotFlags(), c.R.Cell.Flags)...)
	n.Cluster, n.ID = c, i
	c.Nodes = append(c.Nodes, n)
}

// snapshotFlags returns flags that make nodes, from step 06 on, take snapshots and cut their logs often
// enough for it to happen during a run. The cell's own flags override them.
func (c *Cluster) snapshotFlags() []string {
	if !feature.Snapshots.In(c.R.Cell.Column) || c.R.Cell.Lazy {
		return nil
	}
	return []string{"-snapshot-every", "8192", "-keep", "20", "-segment", "4096"}
}

// WithSlowElections lengthens the election timeout, so that the nodes do not replace a leader that is merely
// held up by a busy machine. It is for cells that do not care who leads.
func WithSlowElections(cells []Cell) []Cell {
	for i, c := range cells {
		if feature.Failover.In(c.Column) {
			cells[i].Flags = append(slices.Clone(c.Flags), "-election-timeout", "3s")
		}
	}
	return cells
}

// AwaitReady waits until node i listens, then points its proxies at it.
func (c *Cluster) AwaitReady(i int) {
	n := c.Node(i)
	n.AwaitReady()
	c.R.Must(c.ClientProxies[i-1].SetBackend(n.Addr))
	c.RouteLinksTo(i, n.PeerAddr)
}

// RouteLinksTo points the links to node i at peers, the address where it listens for other nodes.
func (c *Cluster) RouteLinksTo(i int, peers string) {
	for w, p := range c.Links {
		if w.To == i {
			c.R.Must(p.SetBackend(peers))
		}
	}
}

// IsIsolated reports whether node i can exchange messages with no other running node.
func (c *Cluster) IsIsolated(i int) bool {
	return !slices.ContainsFunc(c.LinksFrom(i), func(there NodeLink) bool {
		other, back := c.Node(there.To).Process, NodeLink{there.To, i}
		return other != nil && !other.Ended() && !c.Links[there].Blocked() && !c.Links[back].Blocked()
	})
}

// spec gives a worker's shell the nodes in w.knownNodes. If that is nil, the shell gets all nodes, and
// the workers take turns as to which comes first.
func (c *Cluster) spec(w *Worker) real.Spec {
	among, more := w.KnownNodes, []string(nil)
	for i := range c.Group.Nodes {
		if w.KnownNodes == nil {
			among = append(among, 1+(w.N+i)%c.Group.Nodes)
		}
	}
	if w.Level != "" {
		more = []string{"-read", w.Level}
	}
	return c.R.Adapter.ClientSpec(w, c.Addresses(among...), more...)
}

// AllAddresses is addresses for every node.
func (c *Cluster) AllAddresses() string { return c.Addresses(c.Group.Except()...) }

// Addresses returns the URLs at which clients reach the given nodes, separated by commas.
func (c *Cluster) Addresses(among ...int) string {
	var urls []string
	for _, i := range among {
		urls = append(urls, c.ClientProxies[i-1].URL())
	}
	return strings.Join(urls, ",")
}

// Kill ends the leader.
func (c *Cluster) Kill() { c.Node(c.Leader).Kill() }

// Restart brings the leader back. From step 07 on, another node may have taken over by then.
func (c *Cluster) Restart() {
	c.Start(c.Leader)
	c.AwaitLeader()
}

// Start restarts node i with whatever is left on its disk.
func (c *Cluster) Start(i int) {
	n := c.Node(i)
	n.Launch(n.Addr)
	c.AwaitReady(i)
}

// KillAndRestart kills node i and starts it again.
func (c *Cluster) KillAndRestart(i int) {
	c.Node(i).Kill()
	c.Start(i)
}

// GetJSON gets path from node i and decodes the JSON.
func (c *Cluster) GetJSON(i int, path string, into any) error {
	a := c.R.Send(time.Second, Request{Method: http.MethodGet, Path: path}, c.Node(i).Addr)
	if !a.OK() {
		return fmt.Errorf("GET %s got the answer %s", path, a)
	}
	return json.Unmarshal([]byte(a.Text), into)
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

// LinksFrom returns the links from node i to every other node.
func (c *Cluster) LinksFrom(i int) (all []NodeLink) {
	for _, other := range c.Group.Except(i) {
		all = append(all, NodeLink{i, other})
	}
	return all
}

// LinksTo returns the links to node i from every other node.
func (c *Cluster) LinksTo(i int) (all []NodeLink) {
	for _, w := range c.LinksFrom(i) {
		all = append(all, NodeLink{w.To, w.From})
	}
	return all
}

// LinksOf returns the links to and from node i.
func (c *Cluster) LinksOf(i int) []NodeLink { return append(c.LinksFrom(i), c.LinksTo(i)...) }

// Freeze stops all traffic through p.
func Freeze(p *real.Proxy) { p.Freeze() }

// AwaitConvergence waits, for a limited time, until all running nodes have the same data.
func (c *Cluster) AwaitConvergence() { c.R.Adapter.AwaitConvergence(c) }

// DescribeNodes says who leads and what each node waits for.
func (c *Cluster) DescribeNodes() string {
	nodes := make([]describe.Node, len(c.Nodes))
	for i, n := range c.Nodes {
		nodes[i].Name = n.Name
		if err := c.GetJSON(i+1, "/status", &nodes[i]); err != nil && !n.Process.Ended() {
			nodes[i].Alarm = "it runs, but " + err.Error()
		}
	}
	return describe.Cluster(nodes)
}

// counters are the members of a node's status that must be zero at rest.
type counters struct {
	InFlight    int `json:"in_flight"`
	QueuedBytes int `json:"queued_bytes"`
	Pending     int `json:"pending"`
}

// awaitIdle waits until every counter of the running nodes is zero, and records whether that happened.
func (c *Cluster) awaitIdle() {
	var state string
	err := c.R.Until("every counter is zero", func() bool {
		for i, n := range c.Nodes {
			if n.Process.Ended() {
				continue
			}
			var now counters
			if err := c.GetJSON(i+1, "/status", &now); err != nil || now != (counters{}) {
				state = fmt.Sprintf("%s counts %d requests in flight, %d bytes in its queue and %d pending writes%s", n.Name, now.InFlight, now.QueuedBytes, now.Pending, ErrSuffix(err))
				return false
			}
		}
		state = "every counter is zero"
		return true
	})
	c.R.ExitIfAborted()
	c.SeenIdle = err == nil
	c.R.ExpectInTime(atRest, err == nil, "after the last request, %s", state)
}

// ControlPlaneID is the control plane's number, in columns that have one. It is not among the nodes, but the
// links to it work like the links between them.
const ControlPlaneID = 9

// HasControlPlane reports whether a control plane decides who leads.
func (c *Cluster) HasControlPlane() bool { return feature.ControlPlane.In(c.R.Cell.Column) }

// startControlPlane starts the control plane.
func (c *Cluster) startControlPlane() {
	s := c.R.NewServer(NodeName(ControlPlaneID), "-id", fmt.Sprint(ControlPlaneID), "-peer-listen", "127.0.0.1:0", "-advertise", "http://127.0.0.1:9") // no client has any business there
	s.PeerConfig = c.R.Adapter.SetUpPeers(c, ControlPlaneID)
	s.open()
	c.RouteLinksTo(ControlPlaneID, s.PeerAddr)
}

// FailOverWithLostReplies loses the leader's replies and kills it. Once another node leads, it brings the old
// leader back with its disk.
func (c *Cluster) FailOverWithLostReplies() {
	c.AwaitLeader()
	c.DropRepliesAndKillLeader()
}

// DropRepliesAndKillLeader is failOverWithLostReplies for a caller that has just set c.leader.
func (c *Cluster) DropRepliesAndKillLeader() {
	link := c.ClientProxies[c.Leader-1]
	c.R.drop(link, 1<<20, "PUT", "DELETE", "POST")
	link.Freeze() // so that clients find nobody there for a while
	c.ForceFailover()
	c.R.Must(link.Pass())
}

// ForceFailover kills the leader and, once another node leads, restarts it.
func (c *Cluster) ForceFailover() {
	old := c.Leader
	c.Kill()
	c.AwaitNewLeader()
	c.Start(old)
}

// Isolate cuts node i off from the others. It returns a function that reconnects it.
func (c *Cluster) Isolate(i int) (repair func()) {
	return c.FaultLinks("nothing arrives", c.LinksOf(i), Freeze)
}
