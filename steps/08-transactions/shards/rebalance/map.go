package rebalance

import (
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/twophase"
)

// Map is a twophase.Map that serves only its group's share of the keys.
//
// It applies the entries that change that share itself. Every other entry goes to the twophase.Map,
// which works out the keys that it needs and asks veto whether they are served here.
//
// Invariants:
//   - State is the value of stateKey.
//   - Every key that is not hidden lies in the group's share. Keys in transit are hidden, so no
//     read, scan or check of a range has to know about them.
//   - No prepared transaction holds a key in transit.
//   - An entry's version is its index in the log plus State.Ahead. It is greater than any version
//     that a key of this group has ever had, here or in another group.
type Map struct {
	*twophase.Map
	State State
}

// Over returns a map whose keys are in t.
func Over(t *tree.Map) *Map {
	m := &Map{Map: twophase.Over(t), State: In(t)}
	m.Veto = m.veto
	return m
}

// Apply implements machine.Map. The entry is a write of one key.
func (m *Map) Apply(e kv.Entry) kv.Result {
	e.Version = m.versionAt(e.Version)
	return m.Map.Apply(e)
}

// Change implements machine.Changer. The entry is anything but a write of one key.
func (m *Map) Change(index kv.Version, what []byte) (kv.Result, error) {
	entry, err := decode(what)
	if err != nil {
		return kv.Result{}, err
	}

	v := m.versionAt(index)
	switch entry := entry.(type) {
	case Join: // the group gets its first share
		return m.applyJoin(v, entry), nil
	case Entry: // a phase of a move
		return m.applyPhase(v, entry), nil
	case Rejoin: // the group has missed a move
		return m.applyRejoin(v, entry), nil
	case Restored: // the group is a copy
		return m.applyRestored(v, entry), nil
	default: // a transaction, or a part of one
		return m.Map.Change(v, what)
	}
}

// versionAt returns the version of the entry at an index of the log. The two differ once the group
// has taken keys with higher versions than its own.
func (m *Map) versionAt(index kv.Version) kv.Version { return index + m.State.Ahead }

// veto reports whether an entry that needs these keys must change nothing. If so, r is its answer.
// A check on arrival would not do: a freeze may get into the log ahead of the request.
func (m *Map) veto(need mvcc.Txn) (r kv.Result, vetoed bool) {
	switch {
	case !m.State.Joined(): // the store is not divided into groups
		return kv.Result{}, false
	case !m.State.Serves(need):
		return kv.Result{}, true // put off; the server waits, or sends the client elsewhere
	case m.splitPointsMovedSince(need):
		return kv.Result{Status: kv.Conflict}, true
	default:
		return kv.Result{}, false
	}
}
