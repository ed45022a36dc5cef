// Package members answers: whose disks count, when nodes come and go, and lose what they had?
//
// The members are in the log, one change an entry. So all nodes agree on them as they agree on
// everything else. But a change counts from the moment in which it is in a log, and not when it
// is committed: a node that waited for that would count by the old members whether the new ones
// may count. (Raft, section 6; Ongaro's thesis, chapter 4.)
//
// One change is made at a time. Then any majority before it and any majority after it have a
// node in common, and no two leaders can each find one that the other does not ask. For that,
// the change before must be committed, and so must an entry of the leader's own epoch: an
// earlier leader may have begun a change that nobody here knows of. (The second half was
// forgotten at first, and found in 2015.)
//
// What counts is a disk, not a node. A node that comes back with another disk has forgotten
// what it had acknowledged, and to whom it had promised its vote. The leader sees that, and
// counts it no longer; when it has everything again, it counts again. A new cluster begins in
// the same way: with one disk that counts, and others that are added when they have everything.
package members

import (
	"slices"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/06-catchup/snapshot"
)

// Voter is a node whose disk counts. If Disk is 0, it is whichever it has.
type Voter struct {
	ID   node.ID
	Disk uint64
}

// Members is the module.
//
// Invariants:
//   - now is what the applied entries say, and the changes in the log behind them, up to seen.
//   - While a change is not applied, no other one is begun.
//   - A node that leads counts.
type Members struct {
	*catchup.Catchup
	first []node.ID // of a new history

	seen    node.Position
	applied uint64 // when now was found out
	early   []entry
	now     []snapshot.Member
	goal    uint64        // that must be on a disk which is to count
	since   time.Duration // when that was committed
}

// entry is a change that is in the log, and not applied yet.
type entry struct {
	index uint64
	catchup.Change
}

// New makes the module. If this node begins a history, these are its first members, this one
// aside.
func New(c *catchup.Catchup, first []node.ID) *Members {
	m := &Members{Catchup: c, first: first}
	c.Counts = func(f *replication.Follower) bool { return has(m.Enough(), f.ID, f.Disk) }
	c.Changed = func() { m.applied = 0 }
	m.refresh()
	return m
}

// All returns the members. Nobody may change them.
func (m *Members) All() []snapshot.Member {
	m.refresh()
	return m.now
}

// refresh works out the members again if the log has changed or more of it has been applied.
func (m *Members) refresh() {
	if m.Log.Last() == m.seen && m.applied == m.Applied && m.applied > 0 {
		return
	}
	m.readChanges()
	now, gone := m.Members, []node.ID(nil)
	for _, e := range m.early {
		now = e.Of(now)
		if e.Gone && e.ID != m.Self {
			gone = append(gone, e.ID) // it is sent everything until that is applied, so it usually learns that it is out
		}
	}
	m.tell(now, gone)
	m.now, m.applied = now, m.Applied
}

// readChanges brings early up to date, reading only the entries after seen.
func (m *Members) readChanges() {
	if !m.Log.Has(m.seen) || m.seen.Index < m.Applied { // cut off, or overtaken
		m.seen, m.early = m.Log.At(m.Applied), nil
	}
	m.early = slices.DeleteFunc(m.early, func(e entry) bool { return e.index <= m.Applied })
	for m.seen.Index < m.Log.Last().Index {
		some := m.From(m.seen.Index+1, 1<<20)
		if len(some) == 0 {
			return // the disk has failed, and the node with it
		}
		for _, e := range some {
			if c, ok := catchup.ReadChange(e.Record); ok {
				m.early = append(m.early, entry{e.Index, c})
			}
		}
		m.seen = some[len(some)-1].Position
	}
}

// tell tells the rest of the node who the members are.
func (m *Members) tell(now []snapshot.Member, gone []node.ID) {
	if len(now) == 0 {
		return // nobody knows yet: it is as the flags say
	}
	ids := gone
	for _, one := range now {
		if one.ID != m.Self {
			ids = append(ids, one.ID)
		}
		if one.Peer != "" && !slices.Contains(m.now, one) {
			m.Table(one.ID, one.Peer)
		}
	}
	m.SetFollowers(ids)
	m.Acks = len(enough(now))/2 + 1
}

// Voters returns those that count. Before the log says which ones do, there is none.
func (m *Members) Voters() []Voter { return votersOf(m.All()) }

func votersOf(members []snapshot.Member) []Voter {
	all := make([]Voter, 0, len(members))
	for _, one := range members {
		if one.Disk != 0 {
			all = append(all, Voter{one.ID, one.Disk})
		}
	}
	return all
}

// Enough returns those of whose disks more than half must have an entry.
func (m *Members) Enough() []Voter { return enough(m.All()) }

// enough returns the voters. But when a history has just begun that is one disk, and if others
// are to count from the beginning, one is not enough: what this node began may not be theirs.
func enough(members []snapshot.Member) []Voter {
	all := votersOf(members)
	if len(all) != 1 {
		return all
	}
	for _, one := range members {
		if one.Voter && one.Disk == 0 && one.Peer == "" { // the flags have named it
			all = append(all, Voter{ID: one.ID})
		}
	}
	return all
}

func has(voters []Voter, id node.ID, disk uint64) bool {
	return slices.ContainsFunc(voters, func(v Voter) bool { return v.ID == id && (v.Disk == 0 || v.Disk == disk) })
}

// Counts says whether the disk of a node counts.
func (m *Members) Counts(id node.ID, disk uint64) bool { return has(m.Voters(), id, disk) }

// Majority says whether some disks are more than half of those that count.
func (m *Members) Majority(some []Voter) bool { return majority(m.Voters(), some) }

func majority(voters, some []Voter) bool {
	n := 0
	for _, s := range some {
		if has(voters, s.ID, s.Disk) {
			n++
		}
	}
	return 2*n > len(voters)
}
