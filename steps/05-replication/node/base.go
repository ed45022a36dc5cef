package node

import (
	"slices"

	"zeyrho/steps/04-journal/machine"
)

// From step 06 on, a snapshot takes the place of a log's first entries. In step 05 every log is
// complete, and its Base is the zero Base.

// Base describes the entries at the front of a log that a snapshot has replaced. The embedded Position is the
// index and term of the last replaced entry.
type Base struct {
	Position
	Terms     []Position // the position of each term's first entry, for all terms that the snapshot covers
	ClusterID string
}

// Snapshot is the saved state that results from applying the first entries of a log.
type Snapshot interface {
	Load() (Base, *machine.Machine, error)
	Forget() error
}

// BaseAt returns the Base for a snapshot that covers the log's entries up to and including index.
func (l *Log) BaseAt(index uint64) Base {
	n := len(l.terms)
	for n > 0 && l.terms[n-1].Index > index {
		n--
	}
	return Base{Position: l.At(index), Terms: slices.Clone(l.terms[:n]), ClusterID: l.ClusterID}
}

// CutFront drops the log's entries up to and including index. A snapshot must already cover them.
func (l *Log) CutFront(index uint64) { l.base = max(l.base, index) }

// restartAt empties the log, so that its next entry follows the snapshot that b describes.
func (l *Log) restartAt(b Base) {
	l.ClusterID = b.ClusterID
	l.terms = slices.Clone(b.Terms)
	l.base = b.Index
	l.last = b.Index

	l.recent = nil
	l.bytes = 0

	l.written = b.Index
	l.journalObsolete = true
}

// contradicts reports whether an entry at position p conflicts with a snapshot that ends at b: the two
// cannot be part of the same log. The journal can hold such entries if the power failed after a
// snapshot from the leader was saved, but before the old journal was discarded.
func (b Base) contradicts(p Position) bool {
	if p.Index == b.Index {
		return p.Term != b.Term
	}
	return p.Index > b.Index && p.Term < b.Term // terms never decrease along a log, so an entry after b cannot have a lower term than b
}

// Install replaces this node's log and state machine with a snapshot. b describes the entries that the snapshot
// covers, and m is the snapshot's state machine. From now on, Config.Snapshot must load this same snapshot.
func (r *Replica) Install(b Base, m *machine.Machine) {
	r.Log.restartAt(b)
	r.Machine = m
	r.LastApplied = b.Index
	r.CommitIndex = b.Index
	r.forgetSnapshot = false
}

// removeObsoleteSnapshot removes the snapshot from the disk, if Rewind has discarded entries that the snapshot covers.
func (r *Replica) removeObsoleteSnapshot() {
	if r.failed == nil && r.forgetSnapshot {
		r.failed = r.config.Snapshot.Forget()
		r.forgetSnapshot = false
	}
}
