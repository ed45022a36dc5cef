package scenario

import (
	"fmt"
	"slices"

	"zeyrho/harness/internal/feature"
	"zeyrho/harness/internal/topology"
	"zeyrho/harness/real"
)

// defaultSize is the number of nodes in a group, unless its cell says otherwise.
const defaultSize = 3

// topology returns the groups that a run of c has. There are none before step 05.
func (c Cell) topology() topology.Topology {
	switch {
	case c.customTopology != nil:
		return c.customTopology
	case c.Groups:
		return topology.Topology{topology.NewGroup("a", defaultSize), topology.NewGroup("b", defaultSize)}
	case feature.Cluster.In(c.Column):
		return topology.Single(defaultSize)
	}
	return nil
}

// hasLargeGroup reports whether a group of c has more nodes than every store must support.
func (c Cell) hasLargeGroup() bool {
	return slices.ContainsFunc(c.topology(), func(g topology.Group) bool { return g.Nodes > defaultSize })
}

// addClusters sets up a cluster for each group of the topology. It starts no node.
func (r *Run) addClusters() {
	for _, g := range r.cell.topology() {
		r.clusters = append(r.clusters, newCluster(r, g))
	}
}

// onlyCluster returns the run's cluster. ok is false if it has none, or several.
func (r *Run) onlyCluster() (c *cluster, ok bool) {
	if len(r.clusters) != 1 {
		return nil, false
	}
	return r.clusters[0], true
}

// cluster is onlyCluster for a script that is written for a single group. It ends any other run.
func (r *Run) cluster() *cluster { return r.group("") }

// group returns the cluster of the named group. It ends the run if there is none.
func (r *Run) group(name string) *cluster {
	i := slices.IndexFunc(r.clusters, func(c *cluster) bool { return c.group.Name == name })
	if i < 0 {
		r.must(fmt.Errorf("the script needs the group %q, but the run has %v", name, r.cell.topology()))
	}
	return r.clusters[i]
}

// isNode reports whether p is, or was, a node of one of the run's clusters.
func (r *Run) isNode(p *real.Process) bool {
	return slices.ContainsFunc(r.clusters, func(c *cluster) bool {
		return slices.ContainsFunc(c.nodes, func(n *serverProc) bool { return n.name == p.Name })
	})
}
