package members

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/06-catchup/snapshot"
)

// lately has two uses. A follower is alive if it was heard within this time. And a future voter
// must catch up with the committed entries within this time, so that writes wait no longer than
// that once it counts.
const lately = 500 * time.Millisecond

// ErrTooEarly is wrapped by the error of a change that may be retried in a moment.
var ErrTooEarly = errors.New("not yet")

// Handle implements node.Module.
func (m *Members) Handle(any) {}

// Tick implements node.Module. The leader keeps the list of disks that count up to date, one change
// at a time: it adds a disk that has caught up and drops a disk that is gone.
func (m *Members) Tick() {
	if !m.Leads {
		return
	}
	if len(m.All()) == 0 {
		m.writeFirst()
		return
	}
	if m.Now-m.since > lately || m.Log.At(m.goal).Epoch != m.Epoch {
		m.goal, m.since = m.Committed, m.Now
	}
	if m.Ready() != nil {
		return
	}
	for _, f := range m.Followers {
		i := slices.IndexFunc(m.now, func(one snapshot.Member) bool { return one.ID == f.ID })
		if i < 0 || !m.now[i].Voter || !m.alive(f, lately) || f.Disk == m.now[i].Disk {
			continue
		}
		next := m.now[i]
		switch {
		case next.Disk != 0:
			next.Disk = 0 // the disk that counted has been replaced
		case f.Match >= m.goal && m.Log.At(m.goal).Epoch == m.Epoch && !f.Full: // goal, not the end of the log: clients keep writing (Ongaro's thesis, section 4.2.1)
			next.Disk = f.Disk
		default:
			continue
		}
		m.write(catchup.Change{Member: next})
		return
	}
}

func (m *Members) alive(f *replication.Follower, d time.Duration) bool {
	return f.Contact() > 0 && m.Now-f.Contact() < d
}

// writeFirst writes down the first members of a history: this node, which counts at once, and the
// others, which will count when they have caught up.
func (m *Members) writeFirst() {
	m.write(catchup.Change{Member: snapshot.Member{ID: m.Self, Voter: true, Disk: m.Disk}})
	for _, id := range m.first {
		m.write(catchup.Change{Member: snapshot.Member{ID: id, Voter: true}})
	}
}

func (m *Members) write(c catchup.Change) { m.Log.Append(m.Epoch, c.Record()) }

// Ready returns nil if a change may begin now, and otherwise the reason why not.
func (m *Members) Ready() error {
	m.refresh()
	switch {
	case !m.Leads:
		return replication.NotLeader(m.Leader())
	case len(m.early) > 0:
		return fmt.Errorf("%w: another change of the members is under way, at %d", ErrTooEarly, m.early[0].index)
	case m.Log.At(m.Applied).Epoch != m.Epoch:
		return fmt.Errorf("%w: this leader has not committed anything yet", ErrTooEarly)
	}
	return nil
}

// Change adds, alters or removes a member. With Voter set, the member counts as soon as it has
// caught up; without it, the member is a learner. With Gone set, it is removed. The caller's Disk
// is ignored. Change must be called in a turn, on the leader.
func (m *Members) Change(c catchup.Change) error {
	if err := m.Ready(); err != nil {
		return err
	}
	i, self := slices.IndexFunc(m.now, func(one snapshot.Member) bool { return one.ID == c.ID }), c.ID == m.Self
	switch {
	case c.ID == 0:
		return errors.New("a node needs a number")
	case c.Gone && i < 0:
		return nil // perhaps a retry, after the first answer was lost
	case self && (c.Gone || !c.Voter):
		return fmt.Errorf("%v leads: let another node lead first", c.ID)
	case i < 0 && c.Peer == "":
		return errors.New("a new node needs an address at which the others can reach it")
	}
	c.Disk = 0
	if i >= 0 {
		had := m.now[i]
		if c.Peer == "" {
			c.Peer = had.Peer
		}
		if c.Voter {
			c.Disk = had.Disk
		}
		if !c.Gone && c.Member == had {
			return nil
		}
	}
	// The members that remain must commit this change, and until they do, nothing else can be
	// changed. So be strict about who is alive: a disk lost a moment ago may still seem to be.
	alive := []Voter{{m.Self, m.Disk}}
	for _, f := range m.Followers {
		if m.alive(f, lately/4) {
			alive = append(alive, Voter{f.ID, f.Disk})
		}
	}
	if !majority(enough(c.Of(m.now)), alive) {
		return fmt.Errorf("%w: after this change, too few voters would be alive for a majority", ErrTooEarly)
	}
	m.write(c)
	return nil
}

// Alone reports whether at most one disk counts.
func (m *Members) Alone() bool { return len(m.Voters()) <= 1 }
