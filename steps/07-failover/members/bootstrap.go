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
// The leader doesn't wait for a member that stays silent. It accepts writes without it.

// maxHold is how long a write may be held before its client is told to retry.
const maxHold = 4 * activeWindow

// maxRestoreWait is how long a leader waits for restored followers. One of them may need a large snapshot, and
// must not stop the cluster for that long.
const maxRestoreWait = 2 * activeWindow

// bootstrap is what a leader remembers while it holds back a cluster's first writes.
type bootstrap struct {
	held  []heldWrite   // oldest first
	since time.Duration // when the wait for silent members began; 0 until a write has arrived
}

type heldWrite struct {
	replication.Write
	arrived time.Duration
}

// hold keeps w until the cluster is ready for it.
func (m *Members) hold(w replication.Write) {
	if m.bootstrap.since == 0 {
		m.bootstrap.since = m.Replica.Now
	}
	m.bootstrap.held = append(m.bootstrap.held, heldWrite{w, m.Replica.Now})
}

// isBootstrapping reports whether writes must still be held back: this node leads a new or restored cluster,
// and a member may be about to get its vote.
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

// awaited returns the members for which this node, if it leads, should hold back writes.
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

// release passes on the held writes once the cluster is ready for them, and refuses those that have
// waited too long.
func (m *Members) release(to node.Module) {
	b := &m.bootstrap
	if b.since != 0 && !m.inOwnTerm(m.Replica.CommitIndex) {
		b.since = m.Replica.Now // restart the wait: without a quorum, no write could be committed anyway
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

// Missing returns the cluster's initial members that should be voters, but are not at present.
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

// QuorumWarning returns an alarm if this node leads, and the cluster tolerates fewer failures than it
// should because an initial member is silent or has a full disk. Otherwise it returns "".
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
