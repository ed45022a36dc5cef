package controlplane

import (
	"slices"
	"time"

	"zeyrho/steps/05-replication/node"
)

// cluster is what the plane has decided for the servers whose logs have one cluster ID. Usually
// there is one. But an operator may force a new cluster while the old one is alive after all. The
// plane cannot know which is wanted, so it finds a leader for each, as elections would.
type cluster struct {
	id   string
	term node.Term // the node named in this term leads, or is about to

	// replaceAt is when the plane will name a new leader. It is deferred for as long as the leader is
	// well, or no server could take over.
	replaceAt time.Duration

	ledAt  time.Duration // when its leader was last well; 0 if never
	parent string        // the cluster that its first server was seen to leave; "" if none
}

// grace is how many timeouts a parent must be without a leader before a forced cluster gets its first.
const grace = 8

// looksMistaken reports whether c has just been forced, although its parent is alive. Such a cluster
// is kept waiting, which spares its clients a second store. Nothing else depends on this guess: the
// parent gets its leaders either way.
func (p *Plane) looksMistaken(c *cluster) bool {
	parent := p.findCluster(c.parent)
	return c.ledAt == 0 && parent != nil && p.Env.Now()-parent.ledAt < grace*p.config.Timeout
}

// noteCluster begins to look after the cluster with this ID, if it is new to the plane. An empty log
// has no ID and belongs to no cluster.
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

// termFor returns the term that s must enter: its cluster's or, if it has none yet, the latest.
func (p *Plane) termFor(s *server) node.Term {
	if c := p.findCluster(s.ClusterID); c != nil {
		return c.term
	}
	return p.Term
}

// leaderOf returns the server named in c's term, or nil if c has no such server.
func (p *Plane) leaderOf(c *cluster) *server {
	s := p.find(c.term.Leader())
	if s == nil || s.ClusterID != c.id {
		return nil
	}
	return s
}

// foreignTo reports whether s holds the log of another cluster than other's.
func (s *server) foreignTo(other *server) bool {
	return s.ClusterID != "" && s.ClusterID != other.ClusterID
}
