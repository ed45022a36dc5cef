// Package lease lets a leader answer reads without asking its followers, for as long as a quorum has
// promised to elect nobody else.
//
// The leader cannot work out the length of that promise from its own flags. Say n1 has a lease of 9 s,
// and n2 and n3 are restarted with an election timeout of 500 ms. They may now replace n1 within a
// second. So there are three rules:
//
//  1. A follower grants a lease whenever it accepts an AppendEntries: its own lease, which is shorter than
//     its own election timeout. A node without a lease grants none.
//  2. A leader relies only on what a quorum has granted, and never on more than its own lease.
//  3. A grant survives a restart. Before a node grants anything, it persists its lease plus an
//     allowance for drift: see node.HardState.LeaseBound. After a restart it helps no new leader for
//     that long, whatever its flags say now.
//
// Leases are off by default, and all their rules are here. The other packages only carry numbers for
// this one: the grant travels in a guard.ReplyHeader, a leader skips the confirmation of reads until
// LeaseEnd, and an election or a control plane's agent waits until BoundUntil.
package lease

import (
	"time"

	"zeyrho/steps/05-replication/guard"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/members"
)

// Lease is the node.Module that grants read leases at a follower, and tracks them at the leader. It must be passed
// to guard.Guard.Wrap, ahead of the replication module, so that its Tick runs before reads are answered.
type Lease struct {
	members     *members.Members
	replication *replication.Replication
	length      time.Duration // the duration of the read lease that this node grants or uses; 0 means no lease

	bound      time.Duration // the lease's length plus an allowance for clock drift. It is persisted: after a restart, the node must stay out of elections for this long
	boundUntil time.Duration // when every lease that this node granted before its restart will have expired

	granted map[members.Voter]time.Duration // used by the leader: for each follower, the expiry time of the lease that it has granted in this term
}

// New returns a Lease. The parameter length is the lease's duration: 0 for no lease, and otherwise less than the election timeout.
func New(m *members.Members, length, timeout time.Duration) *Lease {
	r := m.Replication
	l := &Lease{
		members:     m,
		replication: r,
		length:      length,
		bound:       length + allowedDrift(length, timeout),
		boundUntil:  r.Now + r.LeaseBound,
		granted:     map[members.Voter]time.Duration{},
	}

	r.LeaseBound = max(r.LeaseBound, l.bound) // this is synced to disk before the node sends any reply that grants a lease
	return l
}

// BoundUntil returns when every lease that this node granted before its restart will have expired. Until
// then the node must take no part in choosing a leader, even if its election timeout is shorter now.
func (l *Lease) BoundUntil() time.Duration { return l.boundUntil }

// allowedDrift returns how far two clocks may drift apart during one lease. That is the election timeout
// minus the lease's length, capped at the lease's length. The cap is generous: it covers one clock running at
// half the speed of the other.
//
// The cap matters because the result is persisted. Without it, a huge timeout that was typed by mistake would keep
// the node out of elections long after the operator had corrected the mistake.
func allowedDrift(length, timeout time.Duration) time.Duration {
	return min(timeout-length, length)
}

// Handle implements node.Module. At the leader, it records the lease that a follower's reply grants. The
// lease starts at the time when the leader sent the AppendEntries. That is safe, because the follower starts
// counting later, when it receives the message.
//
// Handle ignores a reply without Success. Such a reply may answer a request that the leader sent before a restart,
// and the leader's clock may have changed since, so the send time in the reply cannot be trusted.
func (l *Lease) Handle(input any) {
	m, _ := input.(node.Message)
	reply, _ := m.Body.(replication.AppendEntriesReply)
	header, _ := m.Header.(guard.ReplyHeader)
	if !reply.Success || header.Lease == 0 || reply.Term != l.replication.Term {
		return
	}

	follower := members.Voter{ID: m.From, Disk: header.Disk}
	end := reply.Sent + min(header.Lease, l.length)
	l.granted[follower] = max(l.granted[follower], end)
}

// Tick implements node.Module.
func (l *Lease) Tick() {
	r := l.replication
	if r.Now >= l.boundUntil {
		r.LeaseBound = l.bound
	}

	switch {
	case !r.Leads:
		clear(l.granted)
		l.grant()
	case l.length > 0:
		r.LeaseEnd = r.QuorumTime(r.Now+l.length, l.grantedBy)
	}
}

// grant adds the length of this node's lease to its outgoing AppendEntries replies.
func (l *Lease) grant() {
	out := l.replication.Out.Messages
	for i, m := range out {
		if header, isReply := m.Header.(guard.ReplyHeader); isReply && l.length > 0 {
			header.Lease = l.length
			out[i].Header = header
		}
	}
}

// grantedBy returns when the lease that the follower f has granted expires.
func (l *Lease) grantedBy(f *replication.Follower) time.Duration {
	return l.granted[l.members.AsVoter(f)]
}
