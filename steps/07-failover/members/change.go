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

// lately is when a node must have been heard to be alive, and how long one may take that is to
// count to get what was committed: then the next writes wait for no longer.
const lately = 500 * time.Millisecond

// ErrTooEarly is wrapped by the error of a change that may be tried again in a moment.
var ErrTooEarly = errors.New("not yet")

// Handle implements node.Module.
func (m *Members) Handle(any) {}

// Tick implements node.Module. A leader sees to it that those disks count that should, as one by
// one they get everything, or are gone.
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
			next.Disk = 0 // it has another one than the one that counts
		case f.Match >= m.goal && m.Log.At(m.goal).Epoch == m.Epoch && !f.Full: // a moment later it may lack something again: others write (Ongaro's thesis, section 4.2.1)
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

// writeFirst writes down the first members of a history: this node, which counts, and those that
// will when they have everything.
func (m *Members) writeFirst() {
	m.write(catchup.Change{Member: snapshot.Member{ID: m.Self, Voter: true, Disk: m.Disk}})
	for _, id := range m.first {
		m.write(catchup.Change{Member: snapshot.Member{ID: id, Voter: true}})
	}
}

func (m *Members) write(c catchup.Change) { m.Log.Append(m.Epoch, c.Record()) }

// Ready returns why no change can be begun now, or nil.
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

// Change changes who is a member: it adds a learner or, if Voter is set, one that counts as soon
// as it has everything; it turns one into the other; or the member is Gone. Disk is not for the
// caller to say. It must be called in a turn of the leader.
func (m *Members) Change(c catchup.Change) error {
	if err := m.Ready(); err != nil {
		return err
	}
	i, self := slices.IndexFunc(m.now, func(one snapshot.Member) bool { return one.ID == c.ID }), c.ID == m.Self
	switch {
	case c.ID == 0:
		return errors.New("a node has a number")
	case c.Gone && i < 0:
		return nil // a client that asks again may not have heard the answer
	case self && (c.Gone || !c.Voter):
		return fmt.Errorf("%v leads: let another node lead first", c.ID)
	case i < 0 && c.Peer == "":
		return errors.New("a node that is new has an address at which it hears others")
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
	// The change itself must be committed by those that are left, and nothing else can be
	// changed before. A disk that was lost a moment ago may seem to be alive.
	alive := []Voter{{m.Self, m.Disk}}
	for _, f := range m.Followers {
		if m.alive(f, lately/4) {
			alive = append(alive, Voter{f.ID, f.Disk})
		}
	}
	if !majority(enough(c.Of(m.now)), alive) {
		return fmt.Errorf("%w: of those that would be needed then, no majority is alive", ErrTooEarly)
	}
	m.write(c)
	return nil
}

// Alone says whether no other node counts.
func (m *Members) Alone() bool { return len(m.Voters()) <= 1 }
