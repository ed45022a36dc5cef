package controlplane

import (
	"slices"
	"time"

	"zeyrho/steps/05-replication/node"
)

// cluster is the plane's state for the servers whose logs share a cluster ID. Usually there is only one
// cluster. But an operator may force a new cluster while the old one is in fact still alive. The plane
// cannot know which cluster the operator wants, so it finds a leader for each, as elections would.
type cluster struct {
	id   string
	term node.Term // the cluster's current term; term.Leader() is the node that leads, or is about to

	// replaceAt is when the plane will name a new leader. It is deferred for as long as the leader is
	// healthy, or no server could take over.
	replaceAt time.Duration

	ledAt  time.Duration // when the cluster last had a healthy leader; 0 if never
	parent string        // the ID of the old cluster, if -force-new-cluster created this one; "" if none is known
}

// graceTimeouts delays the first leader of a cluster that -force-new-cluster has created: the old cluster
// must have had no leader for this many timeouts.
const graceTimeouts = 8

// looksMistaken reports whether c probably comes from a mistaken use of -force-new-cluster: c has never had a
// leader, and the old cluster had one recently. The plane gives c no leader for now, so that clients don't see
// two diverging stores. Nothing else depends on this guess: the old cluster gets its leaders either way.
func (p *Plane) looksMistaken(c *cluster) bool {
	parent := p.findCluster(c.parent)
	return c.ledAt == 0 && parent != nil && p.Env.Now()-parent.ledAt < graceTimeouts*p.config.Timeout
}

// noteCluster starts tracking the cluster with this ID, if it is new to the plane. An empty log has no
// ID and belongs to no cluster.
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
