// Package controlplane automates step 05's operator: a separate process decides which node leads.
//
// The control plane, or plane, is a process of its own. An agent on every server reports to it many
// times a second, and the plane only ever replies. If the leader stays silent for a while, the replies
// name a new leader. There are three ways to choose one, and the first two are wrong: see Mode.
//
// Safety comes from the servers, not from the plane's cleverness. A new leader gets a new term, and cannot begin
// to lead until a quorum (more than half of the voters) has entered that term. Those servers then reject earlier
// leaders. So if the previous leader is merely slow or cut off, it can no longer find a quorum to acknowledge a
// write. This is called fencing.
//
// Every write acknowledged earlier is on the disk of at least one server in that quorum. To keep those writes, the
// new leader's log must be at least as up to date as the log of each server in the quorum. Logs are compared by
// the term of their last entry, and then by length.
//
// The plane persists a term before announcing it. If the plane loses its disk, it accepts a server as leader only
// after a quorum has reported being in that server's term.
//
// The plane is a single point of failure: while it is down, nobody replaces a leader. You could run
// several planes and let them agree on which of them decides. But then the servers might as well agree
// among themselves: see package election.
//
// Start reading at Plane.answer and Plane.watchLeader. choose.go picks the successor, and agent.go runs
// on each server.
package controlplane

import (
	"cmp"
	"fmt"
	"slices"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// Plane is the node.Module that runs the control plane. It uses the embedded Replica only to persist the
// latest term that it has announced, so the Replica's log stays empty.
type Plane struct {
	*node.Replica
	out      *node.Outbox
	config   Config
	servers  []*server // sorted by ID
	clusters []*cluster
}

// server is the control plane's record of one server, including its latest report.
type server struct {
	id node.ID
	Report
	named node.Term // the last term for which the plane named this server as leader
}

// NewPlane returns the node.Module that runs the control plane.
func NewPlane(r *node.Replica, out *node.Outbox, c Config) *Plane {
	// A node with a new disk starts with Torn set, which means that its log might lack entries. The plane has no
	// log, so clear the flag.
	r.Torn = false
	return &Plane{Replica: r, out: out, config: c.withDefaults()}
}

// Tick implements node.Module. It does nothing, because the plane acts only when a report arrives.
func (p *Plane) Tick() {}

// Handle implements node.Module. It answers a server's report with an Order. The plane holds no data, so it
// refuses a client's read or write with an error that names the leader.
func (p *Plane) Handle(input any) {
	err := fmt.Errorf("this is the control plane: %w", replication.NotLeader(p.leaderID()))

	switch in := input.(type) {
	case replication.Write:
		refuse := func() { in.Reply(replication.Result{Err: err}) }
		p.out.Replies = append(p.out.Replies, refuse)

	case replication.Read:
		refuse := func() { in.Reply(replication.ReadResult{Err: err}) }
		p.out.Replies = append(p.out.Replies, refuse)

	case node.Message:
		if report, ok := in.Body.(Report); ok {
			order := p.answer(in.From, report)
			p.out.Messages = append(p.out.Messages, node.Message{From: p.Self, To: in.From, Body: order})
		}
	}
}

// answer tells a server the current term, and whether it should begin to lead.
//
// A failover takes several reports. Say n1 has died while leading term 1.n1:
//
//  1. n2 and n3 keep reporting. After a timeout, watchLeader names n2 for term 2.n2.
//  2. Each finds that term in its next Order, enters it, and reports again. Now n1 is fenced: it can commit nothing.
//  3. The logs of n2 and n3 might have grown before they entered 2.n2. So the plane compares the logs again,
//     using only the servers that are now in 2.n2. If n2 still qualifies, its next Order tells it to lead.
func (p *Plane) answer(id node.ID, report Report) Order {
	s := p.findOrAdd(id)
	p.noteCluster(report.ClusterID, s.ClusterID)
	s.Report = report

	p.recognise(s)
	for _, c := range p.clusters {
		p.watchLeader(c)
	}

	order := Order{Disk: s.Disk, Term: p.termFor(s), Now: p.Env.Now()}
	named := order.Term.Leader() == id
	readyToBegin := p.inCurrentTerm(s) && !s.Leads && !s.Over
	if named && readyToBegin {
		fenced := func(other *server) bool { return other.Term == order.Term }
		order.Lead = p.mayLead(s, fenced)
	}
	return order
}

// recognise accepts s as leader if s leads a term that the plane did not announce. That happens when s has created
// a cluster, or when the plane has lost its disk. A quorum of servers must first report that they are in the same
// term as s. That proves that no node leads a later term.
func (p *Plane) recognise(s *server) {
	leadsLaterTerm := s.Leads && s.Term > p.termFor(s)
	confirms := func(other *server) bool { return p.hears(other) && other.Term == s.Term }
	if leadsLaterTerm && p.elects(s, confirms) {
		p.announce(s, s.Term)
	}
}

// watchLeader names a new leader for cluster c if the current leader has stepped down, or has been unhealthy for
// Config.Timeout.
//
// That timer runs only while a successor is available. Say the plane is cut off from all servers for a minute.
// Then it hears from n2 and n3 a moment before it hears from n1, the leader. If the timer had run during that
// minute, the plane would now replace a healthy leader.
func (p *Plane) watchLeader(c *cluster) {
	now := p.Env.Now()
	leader := p.leaderOf(c)
	successor := p.choose(c)

	leaderIsWell := leader != nil && p.leads(leader)
	if leaderIsWell {
		c.ledAt = now
	}
	if leaderIsWell || successor == nil || p.looksMistaken(c) {
		c.replaceAt = now + p.config.Timeout
		return
	}

	steppedDown := leader != nil && leader.Over && p.inCurrentTerm(leader)
	if steppedDown || now >= c.replaceAt {
		p.name(successor)
		timeToBegin := p.config.Timeout / 2
		c.replaceAt = now + timeToBegin + p.config.Timeout
	}
}

// name appoints the given server as the leader of a new term. That term is later than any term that a server has
// reported.
func (p *Plane) name(successor *server) {
	latest := p.Term
	for _, s := range p.servers { // check the servers' terms too, because p.Term is too low if the plane has lost its disk
		latest = max(latest, s.Term)
	}
	p.announce(successor, latest.Next(successor.id))
}

// announce records the given server as the leader of the given term, which becomes its cluster's current term.
func (p *Plane) announce(leader *server, term node.Term) {
	leader.named = term
	p.findCluster(leader.ClusterID).term = term
	p.Term = max(p.Term, term) // the term is persisted before any Order that carries it is sent: see node.Node
}

// leaderID returns the server that leads, as far as the plane knows, or 0 if there is none. It also returns 0 if
// the plane knows of leaders in two different clusters, because it cannot tell which cluster a client wants.
func (p *Plane) leaderID() node.ID {
	var leaders []node.ID
	for _, s := range p.servers {
		if p.leads(s) {
			leaders = append(leaders, s.id)
		}
	}
	if len(leaders) != 1 {
		return 0
	}
	return leaders[0]
}

// leads reports whether s leads its cluster's current term, and is in contact with both a quorum and the control plane.
func (p *Plane) leads(s *server) bool {
	return p.inCurrentTerm(s) && s.Leads && s.Followed && p.hears(s)
}

// inCurrentTerm reports whether s has entered its cluster's current term, and so rejects earlier leaders.
func (p *Plane) inCurrentTerm(s *server) bool { return s.Term == p.termFor(s) }

// hears reports whether the link between the plane and s has recently worked in both directions: s received an
// Order from the plane, and the plane then received a Report from s.
//
// One timestamp is enough to check this. Every Order carries the time on the plane's clock, and the server's next
// Report echoes that time in the field Heard. So Heard is recent only after a recent round trip.
//
// If the plane was restarted with its clock set back, a delayed report may look recent. The plane may
// then name a dead server, and later has to name another. That is safe, because no server leads until a
// quorum has entered its term.
func (p *Plane) hears(s *server) bool {
	ago := p.Env.Now() - s.Heard
	return s.Heard > 0 && ago >= 0 && ago < p.config.Timeout/2
}

// find returns the server with the given ID, or nil if it has never reported.
func (p *Plane) find(id node.ID) *server {
	i := slices.IndexFunc(p.servers, func(s *server) bool { return s.id == id })
	if i < 0 {
		return nil
	}
	return p.servers[i]
}

func (p *Plane) findOrAdd(id node.ID) *server {
	s := p.find(id)
	if s == nil {
		s = &server{id: id}
		p.servers = append(p.servers, s)
		slices.SortFunc(p.servers, func(a, b *server) int { return cmp.Compare(a.id, b.id) })
	}
	return s
}
