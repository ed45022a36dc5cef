package rebalance

import (
	"encoding/json"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// The methods in this file produce the result of applying one of this package's log entries. The entry either takes
// effect (Map.save), is recognised as a duplicate (Map.repeat), or is rejected (Map.refuse).

// save stores the group's new state (the parameter next), applies the commands at the same version, and returns success.
func (m *Map) save(v kv.Version, next State, commands ...kv.Command) kv.Result {
	if next.Move.bringsBack {
		commands = append(commands, m.bringBack(&next)...)
	}
	return m.writeState(v, next, commands...)
}

// writeState sets m.State to the given state, stores it in the tree under stateKey, and applies the commands.
func (m *Map) writeState(v kv.Version, next State, commands ...kv.Command) kv.Result {
	m.State = next
	text, _ := json.Marshal(next) // cannot fail: State has only strings, numbers and booleans
	m.Write(v, append(commands, kv.Put(stateKey, text))...)
	return kv.Result{Status: kv.Done, Version: v}
}

// repeat returns success for an entry that has been applied before, and changes nothing. Duplicates are normal:
// to resume a move, the function Finish resends every phase, starting with the freeze. Finish stops at the first
// refusal, so a duplicate must not be refused.
func (m *Map) repeat(v kv.Version) kv.Result { return m.ApplyTxn(v, mvcc.Txn{}) }

// refuse returns a conflict for an entry that must not be applied.
func (m *Map) refuse(v kv.Version) kv.Result {
	m.Write(v) // no key changes, but the map still advances to version v
	return kv.Result{Status: kv.Conflict}
}
