package rebalance

import (
	"encoding/json"
	"slices"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
)

// Hidden keys hold this package's internal data. They are not valid UTF-8, so no client can name them. Like
// other keys, they are part of every snapshot.
const (
	hidden     = "\xff"
	stateKey   = hidden         // holds the State, as JSON
	transit    = "\xff\xff\xff" // the prefix of keys that are being moved: frozen at the source, or copied but not yet served
	quarantine = "\xff\xff\xfe" // the prefix of keys that the group keeps but no longer owns: see fault_restored_aside.go
)

// State is a group's replicated sharding state: its name, its shard map and its latest move. The zero State
// belongs to a store that is not divided into groups, or to a group that has no shard map yet. It serves every
// key.
type State struct {
	Group string `json:"group"` // this group's name
	// ShardMap is this group's copy of the shard map. It is right about this group's own key range, and may be out
	// of date about others. A new group is not listed in it until a move has given that group keys.
	ShardMap ShardMap `json:"layout"`

	Move   Move  `json:"move,omitzero"`    // the latest move that this group has heard of
	Phase  Phase `json:"step,omitempty"`   // the latest phase of Move that this group knows to have happened
	Frozen bool  `json:"frozen,omitempty"` // whether this group has stopped serving Move.Span, though it still owns it

	Changed kv.Version `json:"changed,omitempty"` // the version at which keys last moved into or out of this group
	// Ahead is how far this group's versions are ahead of its log indexes: an entry's version is its index plus Ahead.
	// It grows when keys arrive from a group with higher versions: see applyTake.
	Ahead kv.Version `json:"ahead,omitempty"`

	Missed Progress `json:"missed,omitzero"` // set if this group has missed a move or phase; holds the other group's report that revealed it: see Rejoin
	Aside  int      `json:"aside,omitempty"` // how many keys have been quarantined

	Waiting bool `json:"waiting,omitempty"` // true after a restore from a backup, until all other groups have answered; meanwhile the group serves no keys
}

// Tree gives read access to the keys of a Map, or of one of its read snapshots.
type Tree interface{ Get(key string) kv.Item }

// In returns the group's State, which is stored in the tree t under stateKey.
func In(t Tree) State {
	if m, ok := t.(*Map); ok {
		return m.State
	}

	var s State
	if it := t.Get(stateKey); it.Exists() {
		_ = json.Unmarshal(it.Value, &s) // cannot fail: Map.writeState encoded the value
	}
	return s
}

// Joined reports whether the group has a name and a shard map.
func (s State) Joined() bool { return s.Group != "" }

// Owns reports whether this group's key range contains every key and range that the given transaction uses.
func (s State) Owns(need mvcc.Txn) bool {
	if !s.Joined() {
		return true
	}
	_, outside := s.ShardMap.Share(s.Group).Outside(need)
	return !outside
}

// Waits reports whether the given transaction uses a key that a move has frozen, and so has to wait for the move to end.
func (s State) Waits(need mvcc.Txn) bool { return s.Frozen && s.Move.Span.Touches(need) }

// Disputes reports whether the given transaction uses a disputed key. A key is disputed if this group and another
// group disagree about who owns it (see Warning). While a restored group is waiting to hear from the other groups,
// every key counts as disputed.
func (s State) Disputes(need mvcc.Txn) bool {
	if s.Waiting {
		return true
	}
	return s.Missed.Group != "" && slices.ContainsFunc(s.disputed(), func(span Span) bool { return span.Touches(need) })
}

// Serves reports whether this group is allowed to read and write all keys of the given transaction. The group must
// own the keys, and they must not be frozen by a move or disputed with another group.
func (s State) Serves(need mvcc.Txn) bool { return s.Owns(need) && !s.Waits(need) && !s.Disputes(need) }

// served returns the key range that this group serves: the range that it owns, without the frozen keys.
func (s State) served() Span {
	if s.Frozen {
		return s.Move.ShardMap.Share(s.Group)
	}
	return s.ShardMap.Share(s.Group)
}

// Moving reports whether the latest move is unfinished. The answer is meaningful only in the shard map's first group,
// because no other group logs a move's last phase, "done".
func (s State) Moving() bool { return s.Phase != "" && s.Phase != Done }

// reached reports whether this group knows that move n has got at least as far as the given phase.
func (s State) reached(n int, phase Phase) bool {
	return s.Move.Number() == n && s.Phase.index() >= phase.index()
}

// fences reports whether this group must refuse the phases of move n, because it has heard of a later move.
func (s State) fences(n int) bool { return s.Move.Number() > n }
