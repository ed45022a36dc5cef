package rig

import (
	"fmt"
	"slices"
)

// This file finds the store of a run: a single server, one cluster, several, or only clients.

// TheServer returns the single server, or the leader of the only cluster.
func (r *Run) TheServer() *Server {
	if c, ok := r.OnlyCluster(); ok {
		return c.Node(c.Leader)
	}
	return r.server
}

// RunningServers returns the single server, or those nodes of the only cluster that are up.
func (r *Run) RunningServers() []*Server {
	if c, ok := r.OnlyCluster(); ok {
		return c.Running()
	}
	return []*Server{r.server}
}

// OnlyCluster returns the run's cluster. ok is false if it has none, or several.
func (r *Run) OnlyCluster() (c *Cluster, ok bool) {
	if len(r.clusters) != 1 {
		return nil, false
	}
	return r.clusters[0], true
}

// Cluster is OnlyCluster for a test that is written for a single group. It ends any other run.
func (r *Run) Cluster() *Cluster { return r.Group("") }

// Group returns the cluster of the named group. It ends the run if there is none.
func (r *Run) Group(name string) *Cluster {
	i := slices.IndexFunc(r.clusters, func(c *Cluster) bool { return c.Group.Name == name })
	if i < 0 {
		r.Must(fmt.Errorf("the test needs the group %q, which is not among the %d of this run", name, len(r.clusters)))
	}
	return r.clusters[i]
}

// KillAndRestart kills whatever holds the data, and brings it back with whatever is left on its disk. In a
// cluster, that is the leader. Without a server, it is the clients, which their workers replace.
func (r *Run) KillAndRestart() {
	switch {
	case r.clusters != nil:
		r.clusters[0].Kill()
		r.clusters[0].Restart()
	case r.server != nil:
		r.server.Kill()
		r.server.Start()
	default:
		r.KillClients()
	}
}
