package controlplane

import (
	"slices"
	"time"

	"zeyrho/steps/05-replication/node"
)

// cluster holds the control plane's state for one cluster: the servers whose logs have the same cluster ID. Usually
// there is only one. But an operator might use -force-new-cluster while the old cluster is still alive. The control
// plane cannot know which cluster the operator wants, so it chooses a leader for each, as elections would.
type cluster struct {
	id   string
	term node.Term // the cluster's current term; term.Leader() is the node that leads, or is about to

	// replaceAt is when the control plane will name a new leader. The time keeps being postponed while the current
	// leader is healthy, and also while no other server could take over.
	replaceAt time.Duration

	ledAt  time.Duration // when the cluster last had a healthy leader; 0 if never
	parent string        // the ID of the old cluster, if -force-new-cluster created this one; "" if none is known
}

// graceTimeouts is a waiting period, as a multiple of Config.Timeout. A cluster created by -force-new-cluster gets its
// first leader only after the old cluster has had no leader for this long.
const graceTimeouts = 8

// looksMistaken reports whether c was probably created by using -force-new-cluster in error: c has never had a
// leader, and the old cluster had one recently. The control plane then gives c no leader for now, so that clients
// don't see two diverging stores. A wrong guess only delays c. It never keeps the old cluster from getting a leader.
func (p *Plane) looksMistaken(c *cluster) bool {
	parent := p.findCluster(c.parent)
	return c.ledAt == 0 && parent != nil && p.Env.Now()-parent.ledAt < graceTimeouts*p.config.Timeout
}

// noteCluster starts tracking the cluster with this ID, unless the control plane already tracks it. It ignores the
// ID "", which comes from a server whose log is empty and which belongs to no cluster yet.
func (p *Plane) noteCluster(id, parent string) {
	if id != "" && p.findCluster(id) == nil {
		p.clusters = append(p.clusters, &cluster{id: id, parent: parent, term: p.Term, replaceAt: p.Env.Now() + p.config.Timeout})
	}
}

// findCluster returns the cluster with this ID, or nil.
func (p *Plane) findCluster(id string) *cluster {
	i := slices.IndexFunc(p.clusters, func(c *cluster) bool { return c.id == id })
	if i < 0 {
		return nil
	}
	return p.clusters[i]
}

// termFor returns the term that s must enter: its cluster's current term or, if s has no cluster yet, the latest term that the plane has announced.
func (p *Plane) termFor(s *server) node.Term {
	if c := p.findCluster(s.ClusterID); c != nil {
		return c.term
	}
	return p.Term
}

// leaderOf returns the server that is named as the leader of c's current term, or nil if c has no such server.
func (p *Plane) leaderOf(c *cluster) *server {
	s := p.find(c.term.Leader())
	if s == nil || s.ClusterID != c.id {
		return nil
	}
	return s
}

// foreignTo reports whether the two servers hold the logs of different clusters. It is false if the log of s is empty.
func (s *server) foreignTo(other *server) bool {
	return s.ClusterID != "" && s.ClusterID != other.ClusterID
}
