package matrix

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/topology"
)

// This file starts the clusters of step 05 and later. Each node advertises the address of its clients' proxy, so even
// a redirected client never bypasses the proxies.

const (
	// clusterSize is the number of nodes in a group.
	clusterSize = 3
	// controlPlaneID is the control plane's number, in columns that have one. It is not among the nodes, but the
	// links to it work like the links between them.
	controlPlaneID = 9
)

// hasFailover reports whether the cluster replaces a lost leader by itself.
func hasFailover(r *rig.Run) bool { return feature.Failover.In(column(r)) }

func hasControlPlane(r *rig.Run) bool { return feature.ControlPlane.In(column(r)) }

// allAddresses returns the URLs at which clients reach the nodes, separated by commas.
func allAddresses(c *rig.Cluster) string { return c.Addresses(c.Group.Except()...) }

// addCluster sets up the nodes of a group. It starts none.
func (a *adapter) addCluster(name string) *rig.Cluster {
	c := a.run.AddCluster(topology.NewGroup(name, clusterSize))
	for _, n := range c.Nodes {
		a.nodeNames = append(a.nodeNames, n.Name)
		if hasControlPlane(c.R) {
			a.run.Link(c, n.ID, controlPlaneID)
		}
		a.configure(n, slices.Concat([]string{"-id", fmt.Sprint(n.ID), "-peer-listen", "127.0.0.1:0"}, a.snapshotFlags(), a.cell.Flags))
		commandOf(n).place = placeFlags(c, n.ID)
	}
	return c
}

// snapshotFlags returns flags that make nodes, from step 06 on, take snapshots and cut their logs often
// enough for it to happen during a run. The cell's own flags override them.
func (a *adapter) snapshotFlags() []string {
	if !feature.Snapshots.In(a.cell.Column) || a.cell.Lazy {
		return nil
	}
	return []string{"-snapshot-every", "8192", "-keep", "20", "-segment", "4096"}
}

// withSlowElections lengthens the election timeout, so that the nodes do not replace a leader that is merely
// held up by a busy machine. It is for cells that do not care who leads.
func withSlowElections(cells []Cell) []Cell {
	for i, c := range cells {
		if feature.Failover.In(c.Column) {
			cells[i].Flags = append(slices.Clone(c.Flags), "-election-timeout", "3s")
		}
	}
	return cells
}

// placeFlags returns the flags that tell node i how to reach its peers, and how clients reach it.
func placeFlags(c *rig.Cluster, i int) []string {
	var place, peers []string
	links := c.LinksFrom(i)
	if i != controlPlaneID {
		place = []string{"-advertise", c.ClientProxies[i-1].URL()}
	}
	if hasControlPlane(c.R) {
		place = append(place, "-failover", "controlplane", "-plane", fmt.Sprint(controlPlaneID))
		if i != controlPlaneID {
			links = append(links, rig.NodeLink{From: i, To: controlPlaneID})
		}
	}
	for _, w := range links {
		peers = append(peers, fmt.Sprintf("%d=%s", w.To, c.Links[w].Addr()))
	}
	return append(place, "-peers", strings.Join(peers, ","))
}

// openCluster starts the nodes, the first as the leader. It returns once they know each other.
func (a *adapter) openCluster(c *rig.Cluster) {
	if hasControlPlane(c.R) {
		a.startControlPlane(c)
	}
	commandOf(c.Node(1)).once = []string{"-new"}
	for _, n := range c.Nodes {
		n.Launch()
	}
	for _, n := range c.Nodes {
		n.AwaitReady()
	}
	awaitConvergence(c)
	if hasFailover(c.R) {
		awaitAllVoters(c)
	}
}

func (a *adapter) startControlPlane(c *rig.Cluster) {
	const nowhere = "http://127.0.0.1:9" // no client has any business there
	s := a.newServer(rig.NodeName(controlPlaneID), "-id", fmt.Sprint(controlPlaneID), "-peer-listen", "127.0.0.1:0", "-advertise", nowhere)
	commandOf(s).place = placeFlags(c, controlPlaneID)
	s.Start()
	a.run.RouteLinksTo(c, controlPlaneID, s.PeerAddr)
}

// shardMapFile returns where the nodes of a cell with Groups find the shard map.
func shardMapFile(r *rig.Run) string { return filepath.Join(r.Dir, "groups.json") }

// openGroups starts two clusters of step 08, a and b. Each has half of the accounts and half of the lists;
// see the driver. Clients ask group a first, and it is the primary of the transactions that span both.
func (a *adapter) openGroups() {
	r := a.run.Run
	var shards []string
	for _, shard := range []struct{ name, from string }{{"a", ""}, {"b", "acct-2"}} {
		c := a.addCluster(shard.name)
		for _, n := range c.Nodes {
			addFlags(n, "-group", shard.name, "-groups", shardMapFile(r))
		}
		shards = append(shards, mapEntry(shard.name, shard.from, allAddresses(c)))
	}
	r.Must(os.WriteFile(shardMapFile(r), []byte(groupsMap(shards...)), 0o600))
	a.openCluster(r.Group("a"))
	a.openCluster(r.Group("b"))
}

func mapEntry(name, from, at string) string {
	return fmt.Sprintf(`{"name": %q, "from": %q, "at": %q}`, name, from, at)
}

func groupsMap(entries ...string) string { return "[" + strings.Join(entries, ", ") + "]" }
