package rebalance

import (
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/twophase"
)

// Map wraps a twophase.Map, so that it serves only its group's key range.
//
// Map itself applies the entries that change the key range. It passes any other entry on to the twophase.Map, provided that
// this group serves all the entry's keys. Until the group has joined a sharded store, it serves every key.
//
// Invariants:
//   - The field State equals the JSON that is stored in the tree under stateKey.
//   - Every key that is not hidden lies in the group's key range. Keys in transit, which a move has frozen or
//     copied, are hidden, so no read, scan or check of a range has to know about them.
//   - No prepared transaction holds a key in transit.
//   - An entry's version is its index in the log plus State.Ahead. It is greater than any version
//     that a key of this group has ever had, here or in another group.
type Map struct {
	*twophase.Map
	State State
}

// NewMap returns a Map that stores its keys in t, and loads the group's State from there.
func NewMap(t *tree.Map) *Map { return &Map{Map: twophase.NewMap(t), State: In(t)} }

// Apply implements machine.Map. The entry is a write of one key.
func (m *Map) Apply(e kv.Entry) kv.Result {
	e.Version = m.versionAt(e.Version)
	if !m.State.Joined() {
		return m.Map.Apply(e)
	}

	if r, vetoed := m.veto(twophase.Write(e.Command.Key)); vetoed {
		m.Skip(e.Version)
		return r
	}
	return m.Map.Apply(e)
}

// Change implements machine.Changer. It applies every kind of entry except a write of one key, which goes to Apply.
func (m *Map) Change(index kv.Version, what []byte) (kv.Result, error) {
	entry, err := decode(what)
	if err != nil {
		return kv.Result{}, err
	}

	v := m.versionAt(index)
	switch entry := entry.(type) {
	case Join: // the group gets its name and first shard map
		return m.applyJoin(v, entry), nil
	case Entry: // a phase of a move
		return m.applyPhase(v, entry), nil
	case Rejoin: // the group has missed a move
		return m.applyRejoin(v, entry), nil
	case Restored: // the group was restored from a backup
		return m.applyRestored(v, entry), nil
	default:
		return m.passOn(v, what)
	}
}

// passOn hands a transaction, or a two-phase commit request, to the twophase.Map, unless Map.veto rejects the entry.
func (m *Map) passOn(v kv.Version, what []byte) (kv.Result, error) {
	if !m.State.Joined() {
		return m.Map.Change(v, what)
	}

	entry, err := twophase.DecodeEntry(what)
	if err != nil {
		return kv.Result{}, err
	}
	if need, ok := m.Needs(v, entry); ok {
		if r, vetoed := m.veto(need); vetoed {
			m.Skip(v)
			return r, nil
		}
	}
	return m.ApplyEntry(v, entry), nil
}

// versionAt returns the version of the entry at an index of the log. The two numbers are equal at first. But when a move brings
// in keys with higher versions, the group's versions jump ahead of its indexes: see applyTake.
func (m *Map) versionAt(index kv.Version) kv.Version { return index + m.State.Ahead }

// veto reports whether this group must reject an entry, given the keys that the entry uses (the parameter need). If so,
// r is the entry's result. The check has to run when the entry is applied, not when the request arrives: a move may
// freeze the keys in between.
func (m *Map) veto(need mvcc.Txn) (r kv.Result, vetoed bool) {
	switch {
	case !m.State.Serves(need):
		return kv.Result{}, true // an empty result marks the entry as deferred: the server then waits for the move to end, or redirects the client
	case m.splitPointsMovedSince(need):
		return kv.Result{Status: kv.Conflict}, true
	default:
		return kv.Result{}, false
	}
}
