package rig

import (
	"errors"
	"path/filepath"
	"slices"
	"time"

	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/rig/topology"
)

// Adapter knows a store's programs: how to start them, and what they report about themselves. Each run has
// its own.
type Adapter interface {
	// Open starts everything but the clients, on an empty disk.
	Open()
	// ServerSpec describes how to start a server.
	ServerSpec(s *Server) real.Spec
	// AwaitReady waits until a server listens, and sets its addresses.
	AwaitReady(s *Server)
	// AfterKill records what the end of a server has done.
	AfterKill(s *Server, wasRunning bool)
	// ClientSpec describes how to start a worker's client. address is "" if the store has no server.
	ClientSpec(w *Worker, address string) real.Spec
	// Slack is the extra time that a store gets because it is slow to start.
	Slack() time.Duration

	// WaitForLeader waits until a node that is not in but leads, and sets c.Leader.
	WaitForLeader(c *Cluster, but []int) error
	// ScanReplicas has each node list its own data. It reports whether the store allows that.
	ScanReplicas() bool
	// DescribeNodes says who leads and what each node waits for, or returns "" if the nodes do not tell.
	DescribeNodes() string

	// ExamineSilence finds out why the store does not answer. It is called if a run has waited in vain and can no
	// longer pass. The programs are still running, and so may the test be.
	ExamineSilence()
	// UnexpectedExit describes how p ended if it should not have, and otherwise returns "".
	UnexpectedExit(p *real.Process) string
	// EventKind returns the kind of event under which to record the error that has ended the run.
	EventKind(err error) string
	// AfterRun records what else explains the run, however it has ended. The programs are still running.
	AfterRun()
	// CleanUp cleans up once the run has been judged.
	CleanUp([]check.Finding)
}

// AdapterOf returns the adapter of a run, for the tests of the package that defines it. It ends a run that
// has another adapter.
func AdapterOf[A Adapter](r *Run) A {
	adapter, ok := r.adapter.(A)
	if !ok {
		r.Must(errOtherStore)
	}
	return adapter
}

var errOtherStore = errors.New("this test was written for another kind of store: run the matrix's cells on our steps, and the judge's tests on a reader's store")

// Control is an adapter's side of a run. It sets up what a test then finds in place.
type Control struct{ *Run }

func (r *Run) control() *Control { return &Control{r} }

// PlotFailed reports whether the test's plot has broken a guarantee. The plot must be over: only the first
// call runs the checkers.
func (c *Control) PlotFailed() bool { return c.plotFailed() }

// AddServer sets up the store's only server. It does not start it.
func (c *Control) AddServer() *Server {
	c.server = c.NewServer(ServerName)
	return c.server
}

// NewServer sets up a server that Run.TheServer does not return. It does not start it.
func (c *Control) NewServer(name string) *Server {
	return &Server{R: c.Run, Name: name, Dir: filepath.Join(c.Dir, name), proxies: map[int]*real.Proxy{}}
}

// AddCluster is NewCluster for a group of the store, which Run.Group returns.
func (c *Control) AddCluster(g topology.Group) *Cluster {
	cluster := c.NewCluster(g)
	c.clusters = append(c.clusters, cluster)
	return cluster
}

// NewCluster sets up the nodes of g and their links. It starts no node.
func (c *Control) NewCluster(g topology.Group) *Cluster {
	cluster := &Cluster{R: c.Run, Group: g, Links: map[NodeLink]*real.Proxy{}, Leader: g.Members[0]}
	for i := 1; i <= g.Nodes; i++ {
		for other := 1; other < i; other++ {
			c.Link(cluster, i, other)
		}
		cluster.ClientProxies = append(cluster.ClientProxies, c.newProxy())

		name := NodeName(i)
		if g.Name != "" {
			name = g.Name + "." + name
		}
		n := c.NewServer(name)
		n.Cluster, n.ID = cluster, i
		cluster.Nodes = append(cluster.Nodes, n)
	}
	return cluster
}

// Link adds the links between two nodes, in both directions. They lead nowhere until the nodes are ready.
func (c *Control) Link(cluster *Cluster, a, b int) {
	cluster.Links[NodeLink{a, b}], cluster.Links[NodeLink{b, a}] = c.newProxy(), c.newProxy()
}

// RouteLinksTo points the links to node i at addr, where it listens for other nodes.
func (c *Control) RouteLinksTo(cluster *Cluster, i int, addr string) {
	for link, p := range cluster.Links {
		if link.To == i {
			c.Must(p.SetBackend(addr))
		}
	}
}

func (c *Control) newProxy() *real.Proxy {
	p, err := c.world.Proxy("")
	c.Must(err)
	return p
}

// Launch starts a program. The run ends if it cannot.
func (c *Control) Launch(spec real.Spec) *real.Process {
	p, err := c.LaunchUntracked(spec)
	c.Must(err)
	c.Track(p)
	return p
}

// LaunchClient is Launch for a shell.
func (c *Control) LaunchClient(spec real.Spec) *real.Client {
	client, err := c.world.StartClient(c.withEnv(spec))
	c.Must(err)
	c.Track(client.Process)
	return client
}

// LaunchUntracked starts a program of the store whose exit nobody watches, until it is passed to Track.
func (c *Control) LaunchUntracked(spec real.Spec) (*real.Process, error) {
	p, err := c.world.Start(c.withEnv(spec))
	if err == nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.storeProcesses = append(c.storeProcesses, p)
	}
	return p, err
}

// Track adds p to the run's programs.
func (c *Control) Track(p *real.Process) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.processes = append(c.processes, p)
}

// Processes returns every program that the run has started so far.
func (c *Control) Processes() []*real.Process {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.processes)
}

// RecordPrint keeps a line that a node has printed, for the history.
func (c *Control) RecordPrint(at int64, node, line string) { c.prints.Add(at, node, line) }

// GiveUp ends the run from any goroutine.
func (c *Control) GiveUp(why error) { c.giveUp(why) }

func (r *Run) withEnv(spec real.Spec) real.Spec {
	spec.Env = slices.Concat(spec.Env, r.job.Env)
	return spec
}
