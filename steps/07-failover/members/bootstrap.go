package members

import (
	"fmt"
	"slices"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// A new cluster gains its voters one at a time, and with two voters it cannot lose either. Nor can
// the other first members stand in: until the log names their disks, they look exactly like nodes
// that have lost theirs. So the first write waits until all first members are voters. It then comes
// after those changes in the log, and every quorum that has the write has them too.
//
// A first member that stays silent is not waited for. Then the cluster goes on, with an alarm.

// maxHold is how long a write may be held before its client is told to retry.
const maxHold = 4 * lately

// bootstrap is what a leader remembers while it holds back a cluster's first writes.
type bootstrap struct {
	held  []heldWrite   // oldest first
	since time.Duration // when the wait for silent members began; 0 until a write has arrived
}

type heldWrite struct {
	replication.Write
	came time.Duration
}

// hold keeps w until the cluster is ready for it.
func (m *Members) hold(w replication.Write) {
	if m.bootstrap.since == 0 {
		m.bootstrap.since = m.Replica.Now
	}
	m.bootstrap.held = append(m.bootstrap.held, heldWrite{w, m.Replica.Now})
}

// isBootstrapping reports whether this node leads an empty store, and a first member may be about to
// become a voter.
func (m *Members) isBootstrapping() bool {
	empty := m.Replica.Machine == nil || m.Replica.Machine.Len()+m.Replica.Machine.Sessions() == 0
	if !m.Replica.Leads || !empty {
		return false
	}

	missing := m.Missing()
	for _, f := range m.Replication.Followers {
		justAsked := m.bootstrap.since == 0 || m.Replica.Now-m.bootstrap.since < lately
		expected := justAsked || m.heardWithin(f, lately)
		if slices.Contains(missing, f.ID) && expected && !m.Guard.Peer(f.ID).Full {
			return true
		}
	}
	return false
}

// release passes on the held writes once the cluster is ready for them, and refuses those that have
// waited too long.
func (m *Members) release(to node.Module) {
	b := &m.bootstrap
	if b.since != 0 && !m.inOwnTerm(m.Replica.CommitIndex) {
		b.since = m.Replica.Now // without a quorum there is nothing to go on with
	}

	for len(b.held) > 0 {
		w := b.held[0]
		switch {
		case !m.isBootstrapping():
			to.Handle(w.Write)
		case m.Replica.Now-w.came > maxHold:
			m.refuse(w.Write, fmt.Errorf("%w: the new cluster is waiting for %v", replication.ErrNotYet, m.Missing()))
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

// Missing returns the first members that are not voters, though they are meant to be.
func (m *Members) Missing() []node.ID {
	all := m.All()
	if len(all) == 0 {
		return m.first
	}

	var missing []node.ID
	for _, member := range all {
		if awaited(member) {
			missing = append(missing, member.ID)
		}
	}
	return missing
}

// QuorumWarning returns an alarm if this node leads, and a silent first member leaves the cluster more
// fragile than it is meant to be. Otherwise it returns "".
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
		stuck := m.Guard.Peer(f.ID).Full || !m.heardWithin(f, lately)
		if stuck && slices.Contains(missing, f.ID) {
			return fmt.Sprintf("this cluster cannot lose %s, because %v is not a voter yet: start it and let it catch up, or replace it", loss, f.ID)
		}
	}
	return ""
}

// canLose returns how many of that many voters may be lost while a quorum remains.
func canLose(voters int) int { return (voters - 1) / 2 }
