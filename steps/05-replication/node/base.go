package node

import (
	"slices"

	"zeyrho/steps/04-journal/machine"
)

// This file is for step 06, where a snapshot takes the place of a log's first entries. Skip it
// until then: in step 05 every log is whole, and its Base is the zero Base.

// Base is the starting point of a log that no longer has its first entries.
type Base struct {
	Position
	Epochs    []Position // the first entry of every epoch up to Position
	ClusterID string
}

// Snapshot is what the first entries of a log add up to.
type Snapshot interface {
	Load() (Base, *machine.Machine, error)
	Forget() error
}

// BaseAt returns the base for a log that has only the entries after index.
func (l *Log) BaseAt(index uint64) Base {
	n := len(l.epochs)
	for n > 0 && l.epochs[n-1].Index > index {
		n--
	}
	return Base{l.At(index), slices.Clone(l.epochs[:n]), l.ClusterID}
}

// CutFront makes the log begin after index. A snapshot must cover the entries up to there.
func (l *Log) CutFront(index uint64) { l.base = max(l.base, index) }

// restartAt empties the log and makes it continue from b.
func (l *Log) restartAt(b Base) {
	l.base, l.last, l.written, l.stale = b.Index, b.Index, b.Index, true
	l.epochs, l.recent, l.bytes, l.ClusterID = slices.Clone(b.Epochs), nil, 0, b.ClusterID
}

// contradicts reports whether an entry at p belongs to a different history from b. A journal can
// hold such entries if the power failed after a snapshot arrived and before the journal was
// restarted.
func (b Base) contradicts(p Position) bool {
	return p.Index >= b.Index && p.Epoch < b.Epoch || p.Index == b.Index && p.Epoch != b.Epoch
}

// Install drops everything this node had and makes it continue from b, with the machine m. From now
// on, Config.Snapshot must load this same state.
func (r *Replica) Install(b Base, m *machine.Machine) {
	r.Log.restartAt(b)
	r.Machine, r.Applied, r.Committed, r.forget = m, b.Index, b.Index, false
}
