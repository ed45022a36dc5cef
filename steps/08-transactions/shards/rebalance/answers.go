package rebalance

import (
	"encoding/json"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// An entry of this package ends in one of three ways: save, repeat or refuse.

// save answers an entry that is applied: it makes next the state, and applies the commands
// at the same version.
func (m *Map) save(v kv.Version, next State, commands ...kv.Command) kv.Result {
	if next.Move.bringsBack {
		commands = append(commands, m.bringBack(&next)...)
	}
	return m.writeState(v, next, commands...)
}

// writeState sets m.State and its copy in the tree, and applies the commands.
func (m *Map) writeState(v kv.Version, next State, commands ...kv.Command) kv.Result {
	m.State = next
	text, _ := json.Marshal(next) // strings and numbers always have a JSON form
	m.Write(v, append(commands, kv.Put(stateKey, text))...)
	return kv.Result{Status: kv.Done, Version: v}
}

// repeat answers an entry that has been applied before. It must not refuse: whoever finishes a move
// begins with the freeze, however far the move has got, and would stop at the first refusal.
func (m *Map) repeat(v kv.Version) kv.Result { return m.ApplyTxn(v, mvcc.Txn{}) }

// refuse answers an entry that must not be applied.
func (m *Map) refuse(v kv.Version) kv.Result {
	m.Write(v) // the version is used up
	return kv.Result{Status: kv.Conflict}
}
