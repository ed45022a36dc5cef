package members

import (
	"fmt"
	"slices"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// A new cluster starts with one voter, and adds its other initial members one at a time. While it has
// two voters, it cannot survive the loss of either. The remaining members cannot help: until the log
// lists their disks, they look exactly like nodes that have lost their data. So the leader holds back
// the first write until all initial members are voters. That write then follows the membership changes
// in the log, so every quorum that has the write has the changes too.
//
// A restored cluster is as fragile at first: until its followers have caught up, they cannot elect a successor
// (see guard/torn.go). So its first leader holds back writes too, usually for a few heartbeats, and for maxRestoreWait at most.
//
// The leader doesn't wait long for a member that stays silent: it then accepts writes without that member.

// maxHold is how long a write may be held before its client is told to retry.
const maxHold = 4 * activeWindow

// maxRestoreWait is how long a leader holds back writes while followers that were restored from a backup catch up.
// The wait is limited because a follower may need a large snapshot, and writes must not be blocked for the whole transfer.
const maxRestoreWait = 2 * activeWindow

// bootstrap is a queue of delayed writes. The leader of a new or restored cluster keeps writes here until the other
// members can vote.
type bootstrap struct {
	held  []heldWrite   // oldest first
	since time.Duration // when the leader began to wait for members that have not replied; 0 until a write has been held
}

type heldWrite struct {
	replication.Write
	arrived time.Duration
}

// hold queues the write w while a new or restored cluster is still waiting for its voters. Members.release later
// takes w from the queue.
func (m *Members) hold(w replication.Write) {
	if m.bootstrap.since == 0 {
		m.bootstrap.since = m.Replica.Now
	}
	m.bootstrap.held = append(m.bootstrap.held, heldWrite{w, m.Replica.Now})
}

// isBootstrapping reports whether writes must still be held back: this node leads a new or restored cluster,
// and is waiting for a member that may soon be able to vote.
func (m *Members) isBootstrapping() bool {
	missing := m.awaited()
	if len(missing) == 0 {
		return false
	}

	for _, f := range m.Replication.Followers {
		waitJustBegan := m.bootstrap.since == 0 || m.Replica.Now-m.bootstrap.since < activeWindow
		expected := waitJustBegan || m.heardWithin(f, activeWindow)
		if slices.Contains(missing, f.ID) && expected && !m.Guard.Peer(f.ID).Full {
			return true
		}
	}
	return false
}

// awaited returns the members that must catch up before this leader accepts writes. It returns nil if this node does not lead.
func (m *Members) awaited() []node.ID {
	if !m.Replica.Leads {
		return nil
	}
	var awaited []node.ID
	if empty := m.Replica.Machine == nil || m.Replica.Machine.Len()+m.Replica.Machine.Sessions() == 0; empty {
		awaited = slices.Clone(m.Missing())
	}
	if since := m.bootstrap.since; since != 0 && m.Replica.Now-since >= maxRestoreWait {
		return awaited
	}
	for _, id := range m.Guard.MayBeRestored() {
		if m.Guard.HasVotingDisk(id) {
			awaited = append(awaited, id)
		}
	}
	return awaited
}

// release passes the held writes to the given module once the leader no longer waits for any member. It refuses
// a write that has been held for longer than maxHold.
func (m *Members) release(to node.Module) {
	b := &m.bootstrap
	if b.since != 0 && !m.inOwnTerm(m.Replica.CommitIndex) {
		b.since = m.Replica.Now // restart the wait for silent members: this leader has committed nothing in its term, so no write could succeed yet anyway
	}

	for len(b.held) > 0 {
		w := b.held[0]
		switch {
		case !m.isBootstrapping():
			to.Handle(w.Write)
		case m.Replica.Now-w.arrived > maxHold:
			m.refuse(w.Write, fmt.Errorf("%w: the new cluster is waiting for %v", replication.ErrNotYet, m.awaited()))
		default:
			return
		}
		b.held = b.held[1:]
	}
	b.held = nil
}

// refuse answers w with an error.
func (m *Members) refuse(w replication.Write, err error) {
	m.Replication.Answer(w, replication.Result{Err: err})
}

// Missing returns the cluster's initial members that are meant to vote, but have no disk ID recorded in the log yet.
func (m *Members) Missing() []node.ID {
	all := m.All()
	if len(all) == 0 {
		return m.initial
	}

	var missing []node.ID
	for _, member := range all {
		if isPendingInitialVoter(member) {
			missing = append(missing, member.ID)
		}
	}
	return missing
}

// QuorumWarning returns a warning if an initial member is silent or has a full disk, and the cluster therefore
// tolerates fewer failures than it should. It returns "" otherwise, and on every node but the leader.
func (m *Members) QuorumWarning() string {
	if !m.Replica.Leads {
		return ""
	}

	missing := m.Missing()
	voters := len(m.Voters())
	if canLose(voters) == canLose(voters+len(missing)) {
		return ""
	}

	loss := "a node"
	if n := canLose(voters); n > 0 {
		loss = fmt.Sprintf("more than %d of its nodes", n)
	}
	for _, f := range m.Replication.Followers {
		stuck := m.Guard.Peer(f.ID).Full || !m.heardWithin(f, activeWindow)
		if stuck && slices.Contains(missing, f.ID) {
			return fmt.Sprintf("this cluster cannot lose %s, because %v is not a voter yet: start it and let it catch up, or replace it", loss, f.ID)
		}
	}
	return ""
}

// canLose returns how many failures a cluster with that number of voters tolerates.
func canLose(voters int) int { return (voters - 1) / 2 }
