package rebalance

import (
	"encoding/json"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// Hidden keys are not UTF-8, so no client can name them. They are in every snapshot.
const (
	hidden   = "\xff"
	stateKey = hidden         // holds the State, as JSON
	transit  = "\xff\xff\xff" // the prefix of keys that are frozen, or copied and not yet taken
	aside    = "\xff\xff\xfe" // the prefix of keys that a Rejoin has quarantined
)

// State is what a group knows about split points. The zero State belongs to a store that is not divided
// into groups, or to a group that has no shard map yet. It serves every key.
type State struct {
	Group string `json:"group"` // this group's name
	// ShardMap is right about this group's own split points and may be out of date about others. It lacks
	// this group until a move has given it a share.
	ShardMap ShardMap `json:"layout"`

	Move   Move  `json:"move,omitzero"`    // the latest move that this group has heard of
	Phase  Phase `json:"step,omitempty"`   // the latest phase of that move that it knows to have happened
	Frozen bool  `json:"frozen,omitempty"` // whether it has stopped serving Move.Span, which ShardMap still gives it

	Changed kv.Version `json:"changed,omitempty"` // the version at which keys last came or went
	Ahead   kv.Version `json:"ahead,omitempty"`   // how far versions are ahead of indexes in the log

	Missed Progress `json:"missed,omitzero"` // what this log lacks, until a Rejoin has caught up
	Aside  int      `json:"aside,omitempty"` // how many keys have been quarantined

	Waiting bool `json:"waiting,omitempty"` // whether the group is a copy that has yet to hear from the others
}

// Tree is a Map, or a Map as it once was.
type Tree interface{ Get(key string) kv.Item }

// In returns the state in a tree.
func In(t Tree) State {
	if m, ok := t.(*Map); ok {
		return m.State
	}

	var s State
	if it := t.Get(stateKey); it.Exists() {
		_ = json.Unmarshal(it.Value, &s) // Map.writeState wrote it
	}
	return s
}

// Joined reports whether the group has a name and a shard map.
func (s State) Joined() bool { return s.Group != "" }

// Owns reports whether everything that need names is in this group's share.
func (s State) Owns(need mvcc.Txn) bool {
	if !s.Joined() {
		return true
	}
	_, outside := s.ShardMap.Share(s.Group).Outside(need)
	return !outside
}

// Waits reports whether need has to wait for the end of a move.
func (s State) Waits(need mvcc.Txn) bool { return s.Frozen && s.Move.Span.Touches(need) }

// Disputes reports whether need names a key that this group and another disagree about: see Warning.
// While a copy is waiting, any key may be one.
func (s State) Disputes(need mvcc.Txn) bool {
	if s.Waiting {
		return true
	}
	return s.Missed.Group != "" && slices.ContainsFunc(s.disputed(), func(span Span) bool { return span.Touches(need) })
}

// Serves reports whether this group may read and write everything that need names.
func (s State) Serves(need mvcc.Txn) bool { return s.Owns(need) && !s.Waits(need) && !s.Disputes(need) }

// served returns the keys that this group serves: its share without the frozen keys.
func (s State) served() Span {
	if s.Frozen {
		return s.Move.ShardMap.Share(s.Group)
	}
	return s.ShardMap.Share(s.Group)
}

// Moving reports whether the latest move is unfinished. Only the first group knows.
func (s State) Moving() bool { return s.Phase != "" && s.Phase != Done }

// reached reports whether this group knows that a phase of move n has happened.
func (s State) reached(n int, phase Phase) bool {
	return s.Move.Number() == n && s.Phase.index() >= phase.index()
}

// fences reports whether this group has heard of a move after move n.
func (s State) fences(n int) bool { return s.Move.Number() > n }
