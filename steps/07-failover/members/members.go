// Package members answers: whose disks count, when nodes come, go and lose their data?
//
// The members are in the log, one change per entry, so the nodes agree on them as they agree on
// everything else. But a node obeys a change as soon as it is in its log, without waiting for the
// commit. If it waited, the old members would be deciding whether the new ones count. (Raft,
// section 6; Ongaro's thesis, chapter 4.)
//
// Only one change is made at a time. Then any majority before the change and any majority after it
// have a node in common, so two leaders cannot each find a majority of their own. For that, the
// previous change must be committed. So must an entry of the leader's own epoch, because an earlier
// leader may have begun a change that this leader knows nothing about. (This second condition was
// overlooked at first and discovered in 2015.)
//
// Disks count, not nodes. A node that comes back with a new disk has forgotten its acknowledgements
// and its votes. The leader notices and stops counting it until it has caught up again. A new
// cluster begins in the same way: one disk counts, and the others are added as they catch up.
package members

import (
	"slices"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/06-catchup/snapshot"
)

// Voter is a node whose disk counts. A Disk of 0 means whichever disk the node has.
type Voter struct {
	ID   node.ID
	Disk uint64
}

// Members is the module.
//
// Invariants:
//   - now is the result of the applied entries and of the changes that follow them, up to seen.
//   - No change may begin before the previous one has been applied.
//   - A leader's disk counts.
type Members struct {
	*catchup.Catchup
	first []node.ID // the other first members of a new history

	seen    node.Position
	applied uint64 // the value of Applied when now was worked out
	early   []entry
	now     []snapshot.Member
	goal    uint64        // a disk counts once it has the log up to this index
	since   time.Duration // when goal was set
}

// entry is a change that is in the log but not yet applied.
type entry struct {
	index uint64
	catchup.Change
}

// New makes the module. If this node begins a history, first lists the other members it begins
// with.
func New(c *catchup.Catchup, first []node.ID) *Members {
	m := &Members{Catchup: c, first: first}
	c.Counts = func(f *replication.Follower) bool { return has(m.Enough(), f.ID, f.Disk) }
	c.Changed = func() { m.applied = 0 }
	m.refresh()
	return m
}

// All returns the members. The caller must not modify the slice.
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
			gone = append(gone, e.ID) // it gets entries until its removal is applied, so it usually learns that it is out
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
		return // the log names no members yet, so the flags apply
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

// Voters returns the disks that count. There are none until the log names them.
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

// Enough returns the disks that decide a commit: more than half of them must have the entry.
func (m *Members) Enough() []Voter { return enough(m.All()) }

// enough returns the voters, with one exception. A new history has a single voter: the node that
// began it. One disk would then be a majority, and that node could commit alone, in a history that
// the others may not share. So the nodes that the flags name are counted from the start.
func enough(members []snapshot.Member) []Voter {
	all := votersOf(members)
	if len(all) != 1 {
		return all
	}
	for _, one := range members {
		if one.Voter && one.Disk == 0 && one.Peer == "" { // named by the flags
			all = append(all, Voter{ID: one.ID})
		}
	}
	return all
}

func has(voters []Voter, id node.ID, disk uint64) bool {
	return slices.ContainsFunc(voters, func(v Voter) bool { return v.ID == id && (v.Disk == 0 || v.Disk == disk) })
}

// Counts reports whether the given disk of node id counts.
func (m *Members) Counts(id node.ID, disk uint64) bool { return has(m.Voters(), id, disk) }

// Majority reports whether some includes more than half of the disks that count.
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
