// Package controlplane answers: can a program do what the operator did, and decide which node
// leads?
//
// The plane is a process of its own. An agent on every server reports to it many times a second,
// and the plane replies. It never speaks first. If the leader stays silent for a while, the replies
// name a new leader. There are three ways to choose, and the first two are wrong: see Stage.
//
// Safety comes from the servers' promises, not from the plane's cleverness. A new leader gets a new
// epoch. Before it may lead, more than half of the disks that count must promise to accept nothing
// from earlier epochs. So the previous leader, if it is merely slow or cut off, can no longer find
// a majority to acknowledge a write. This is called fencing. And every write acknowledged earlier
// is on at least one of the disks that promised. So the new leader's log must be worth no less than
// any of theirs (later last epoch, then longer).
//
// The plane writes an epoch down before announcing it. If it loses its disk, it recognises no
// leader until a majority confirms one.
//
// The plane's weak spot is the plane: while it is down, nobody replaces a leader. You could run
// several planes and let them agree on which of them decides. But then the servers might as well
// agree among themselves: see package election.
package controlplane

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/members"
)

// Stage says how the plane chooses a leader, and how sure a leader must be that it still leads.
type Stage string

// The stages. Each fixes a flaw of the previous stage.
const (
	// Any picks any server that answers. Entries missing from its log are lost.
	Any Stage = "any"
	// Longest fences the old leader and picks a log that holds every acknowledged write. But the
	// old leader goes on answering reads until it hears that it was replaced.
	Longest Stage = "longest"
	// Leases lets a leader answer a read only if a majority has followed it since the read arrived.
	// (The name comes from another way to solve the problem: the plane lets a leader lead for a
	// fixed time and names no other before that time is up. But that relies on the clocks.)
	Leases Stage = "leases"
)

// Config is the same for the plane and all agents. A zero field means the default.
type Config struct {
	ID      node.ID       // the plane's ID, which no server may have
	Stage   Stage         // default Leases
	Timeout time.Duration // how long a leader may be silent; default 500 ms
}

// WithDefaults returns c with its zero fields set to the defaults.
func (c Config) WithDefaults() Config {
	c.Stage, c.Timeout = cmp.Or(c.Stage, Leases), cmp.Or(c.Timeout, 500*time.Millisecond)
	return c
}

// Plane is the module of the control plane. Its replica's epoch is the latest epoch it has
// announced; the node named in that epoch leads, or is about to. The replica's log stays empty.
type Plane struct {
	*node.Replica
	out     *node.Outbox
	config  Config
	servers []*server     // sorted by ID
	missed  time.Duration // the start of the time without a leader, although a server could lead
}

// server holds a server's latest report.
type server struct {
	id node.ID
	Report
	named node.Epoch // the last epoch for which it was named leader
}

// NewPlane makes the module of the plane.
func NewPlane(r *node.Replica, out *node.Outbox, c Config) *Plane {
	return &Plane{Replica: r, out: out, config: c.WithDefaults(), missed: r.Now}
}

// Tick implements node.Module. It does nothing: the servers' reports wake the plane.
func (p *Plane) Tick() {}

// Handle implements node.Module. The plane holds no data, so a client that asks for some is told
// which node leads.
func (p *Plane) Handle(input any) {
	var leader node.ID
	if s := p.find(p.Epoch.Leader()); s != nil && p.leads(s) {
		leader = s.id
	}
	err := fmt.Errorf("this is the control plane: %w", replication.NotLeader(leader))
	switch in := input.(type) {
	case replication.Write:
		p.out.Replies = append(p.out.Replies, func() { in.Reply(replication.Result{Answer: machine.Answer{Err: err}}) })
	case replication.Read:
		p.out.Replies = append(p.out.Replies, func() { in.Reply(replication.Shown{Err: err}) })
	case node.Message:
		if r, ok := in.Body.(Report); ok {
			p.out.Messages = append(p.out.Messages, node.Message{From: p.Self, To: in.From, Body: p.answer(in.From, r)})
		}
	}
}

func (p *Plane) find(id node.ID) *server {
	i := slices.IndexFunc(p.servers, func(s *server) bool { return s.id == id })
	if i < 0 {
		return nil
	}
	return p.servers[i]
}

// answer tells a server the current epoch, and whether it should begin to lead.
func (p *Plane) answer(id node.ID, r Report) Order {
	s := p.find(id)
	if s == nil {
		s = &server{id: id}
		p.servers = append(p.servers, s)
		slices.SortFunc(p.servers, func(a, b *server) int { return cmp.Compare(a.id, b.id) })
	}
	s.Report = r
	p.recognise(s)
	p.watch()
	o := Order{Disk: s.Disk, Epoch: p.Epoch, Now: p.Env.Now()}
	if p.Epoch.Leader() == id && s.Epoch == p.Epoch && !s.Leads && !s.Over {
		o.Lead = p.elects(s, func(o *server) bool { return o.Epoch == p.Epoch })
	}
	return o
}

// hears reports whether the plane has a recent report from s, and s had heard from the plane
// shortly before sending it. A link that works in only one direction does not work.
func (p *Plane) hears(s *server) bool {
	ago := p.Env.Now() - s.Heard
	return s.Heard > 0 && ago >= 0 && ago < p.config.Timeout/2
}

// leads reports whether s leads the current epoch, has a majority and can be heard.
func (p *Plane) leads(s *server) bool {
	return s.Epoch == p.Epoch && s.Leads && s.Followed && p.hears(s)
}

// recognise accepts a leader that the plane did not name. That happens when the server has begun a
// history, or when the plane has lost its disk. A majority must report that it knows of no later
// epoch: then no node can be leading a later one.
func (p *Plane) recognise(s *server) {
	if s.Epoch > p.Epoch && s.Leads && p.elects(s, func(o *server) bool { return p.hears(o) && o.Epoch == s.Epoch }) {
		s.named, p.Epoch = s.Epoch, s.Epoch
	}
}

// watch replaces the leader when it is time. If the plane hears too few servers to carry on without
// that leader, the plane itself may be cut off, so that time does not count.
func (p *Plane) watch() {
	now, leader, next := p.Env.Now(), p.find(p.Epoch.Leader()), p.choose()
	switch {
	case next == nil, leader != nil && p.leads(leader):
		p.missed = now
	case leader != nil && leader.Over && leader.Epoch == p.Epoch, now >= p.missed+p.config.Timeout:
		latest := p.Epoch // the plane may have lost its disk
		for _, s := range p.servers {
			latest = max(latest, s.Epoch)
		}
		next.named = latest.Next(next.id)
		p.Epoch = next.named                // on the disk before the answer leaves: see node.Node
		p.missed = now + p.config.Timeout/2 // it needs some time to begin
	}
}

// choose returns a server that could take over, or nil. Among those whose logs will do, it prefers
// the server named longest ago: if naming a server was in vain last time, there may be a reason.
func (p *Plane) choose() *server {
	able := slices.DeleteFunc(slices.Clone(p.servers), func(s *server) bool { return !p.hears(s) || !p.elects(s, p.hears) })
	switch {
	case len(able) == 0:
		return nil
	case p.config.Stage == Any:
		return able[p.Env.Rand()%uint64(len(able))]
	}
	return slices.MinFunc(able, func(a, b *server) int {
		return cmp.Or(cmp.Compare(a.named, b.named), cmp.Compare(b.Last.Epoch, a.Last.Epoch), cmp.Compare(b.Last.Index, a.Last.Index))
	})
}

// elects reports whether s would win an election. Only servers for which may returns true can vote,
// and each votes for s unless its own log is worth more. To win, s needs a majority of the disks
// that count according to its own log. At stage Any it needs no votes.
func (p *Plane) elects(s *server, may func(*server) bool) bool {
	votes := 0
	for _, v := range s.Voters {
		if o := p.find(v.ID); o != nil && may(o) && agrees(o, v, s) {
			votes++
		}
	}
	counts := slices.Contains(s.Voters, members.Voter{ID: s.id, Disk: s.Disk})
	return counts && (p.config.Stage == Any || 2*votes > len(s.Voters))
}

// agrees reports whether o has no objection to s leading; v is o's entry in s.Voters. If o's disk
// does not count yet, then s has the only disk that does, and so s has everything. In that case o's
// log does not matter, unless it belongs to another history.
func agrees(o *server, v members.Voter, s *server) bool {
	if v.Disk == 0 {
		return o.ClusterID == "" || o.ClusterID == s.ClusterID
	}
	return o.Disk == v.Disk && !s.Last.Before(o.Last)
}
