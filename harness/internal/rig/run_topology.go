package rig

import (
	"fmt"
	"slices"

	"zeyrho/harness/internal/feature"
	"zeyrho/harness/internal/topology"
	"zeyrho/harness/real"
)

// defaultSize is the number of nodes in a group, unless its cell says otherwise.
const defaultSize = 3

// Topology returns the groups that a run of c has. There are none before step 05.
func (c Cell) Topology() topology.Topology {
	switch {
	case c.CustomTopology != nil:
		return c.CustomTopology
	case c.Groups:
		return topology.Topology{topology.NewGroup("a", defaultSize), topology.NewGroup("b", defaultSize)}
	case feature.Cluster.In(c.Column):
		return topology.Single(defaultSize)
	}
	return nil
}

// HasLargeGroup reports whether a group of c has more nodes than every store must support.
func (c Cell) HasLargeGroup() bool {
	return slices.ContainsFunc(c.Topology(), func(g topology.Group) bool { return g.Nodes > defaultSize })
}

// AddClusters sets up a cluster for each group of the topology. It starts no node.
func (r *Run) AddClusters() {
	for _, g := range r.Cell.Topology() {
		r.Clusters = append(r.Clusters, NewCluster(r, g))
	}
}

// OnlyCluster returns the run's cluster. ok is false if it has none, or several.
func (r *Run) OnlyCluster() (c *Cluster, ok bool) {
	if len(r.Clusters) != 1 {
		return nil, false
	}
	return r.Clusters[0], true
}

// Cluster is onlyCluster for a script that is written for a single group. It ends any other run.
func (r *Run) Cluster() *Cluster { return r.Group("") }

// Group returns the cluster of the named group. It ends the run if there is none.
func (r *Run) Group(name string) *Cluster {
	i := slices.IndexFunc(r.Clusters, func(c *Cluster) bool { return c.Group.Name == name })
	if i < 0 {
		r.Must(fmt.Errorf("the script needs the group %q, but the run has %v", name, r.Cell.Topology()))
	}
	return r.Clusters[i]
}

// IsNode reports whether p is, or was, a node of one of the run's clusters.
func (r *Run) IsNode(p *real.Process) bool {
	return slices.ContainsFunc(r.Clusters, func(c *Cluster) bool {
		return slices.ContainsFunc(c.Nodes, func(n *Server) bool { return n.Name == p.Name })
	})
}
