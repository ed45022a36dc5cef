package rebalance

import (
	"bytes"
	"encoding/json"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/twophase"
)

// Map is a twophase.Map that serves only its group's share of the keys.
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
	m := &Map{Map: twophase.Over(t)}
	m.setState(In(t))
	return m
}

// Apply implements machine.Map.
func (m *Map) Apply(e kv.Entry) kv.Result {
	e.Version += m.State.Ahead
	return m.Map.Apply(e)
}

// Change implements machine.Changer.
func (m *Map) Change(v kv.Version, what []byte) (kv.Result, error) {
	v += m.State.Ahead
	switch {
	case bytes.HasPrefix(what, joinPrefix):
		j, err := read[Join](what, joinPrefix)
		if err != nil {
			return kv.Result{}, err
		}
		return m.applyJoin(v, j), nil
	case bytes.HasPrefix(what, movePrefix):
		e, err := readEntry(what)
		if err != nil {
			return kv.Result{}, err
		}
		return m.applyStep(v, e), nil
	case bytes.HasPrefix(what, rejoinPrefix):
		r, err := read[Rejoin](what, rejoinPrefix)
		if err != nil {
			return kv.Result{}, err
		}
		return m.applyRejoin(v, r), nil
	default:
		return m.Map.Change(v, what)
	}
}

// veto checks ownership when an entry is applied. A check on arrival would not do: a freeze may get
// into the log ahead of the request.
func (m *Map) veto(need mvcc.Txn) (r kv.Result, vetoed bool) {
	switch {
	case !m.State.Serves(need):
		return kv.Result{}, true // put off; the server waits, or sends the client elsewhere
	case m.bordersMovedSince(need):
		return kv.Result{Status: kv.Conflict}, true
	default:
		return kv.Result{}, false
	}
}

// bordersMovedSince reports whether keys have come or gone since t read its ranges. They keep their
// versions, so a range could look unchanged although it holds other keys.
func (m *Map) bordersMovedSince(t mvcc.Txn) bool { return len(t.Ranges) > 0 && t.At < m.State.Changed }

// Conflict returns what has changed since t saw it, or nil if nothing has.
func (m *Map) Conflict(t mvcc.Txn) *mvcc.Conflict {
	if m.bordersMovedSince(t) {
		t.At = 0 // every key in its ranges counts as new
	}
	return m.Map.Conflict(t)
}

// At returns the map as it was at v, or nil if that read snapshot is not kept. A read snapshot ends
// when keys come or go, because it would show the wrong share.
func (m *Map) At(v kv.Version) *tree.Frozen {
	if v < m.State.Changed {
		return nil
	}
	return m.Map.At(v)
}

// Status returns what GET /status says about this map. Like the method that it shadows, it can be
// called on a Map as well as on a pointer.
func (m Map) Status() map[string]any {
	status := m.Map.Status()
	if warning := m.State.Warning(); warning != "" {
		status["warning"] = warning
	}
	return status
}

// save makes s the state, and carries out the commands in the same entry. If that is a take, the keys
// that this group once set aside come back with their range.
func (m *Map) save(v kv.Version, s State, commands ...kv.Command) kv.Result {
	if s.Step == Take && !m.State.reached(s.Move.Number(), Take) {
		commands = append(commands, m.bringBack(&s)...)
	}
	return m.write(v, s, commands...)
}

// write is save, and brings no key back.
func (m *Map) write(v kv.Version, s State, commands ...kv.Command) kv.Result {
	m.setState(s)
	text, _ := json.Marshal(s) // strings and numbers always have a JSON form
	return m.Try(v, mvcc.Txn{}, append(commands, kv.Put(stateKey, text))...)
}

// setState sets m.State. Only a group pays for checking ownership.
func (m *Map) setState(s State) {
	m.State = s
	if s.Joined() {
		m.Veto = m.veto
	}
}

// repeat answers an entry that has been carried out before.
func (m *Map) repeat(v kv.Version) kv.Result { return m.Try(v, mvcc.Txn{}) }

// refuse answers an entry that must not be carried out.
func (m *Map) refuse(v kv.Version) kv.Result {
	m.Try(v, mvcc.Txn{}) // the version is used up
	return kv.Result{Status: kv.Conflict}
}
