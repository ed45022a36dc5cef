// Package rebalance moves a range of keys to another group while clients write them.
//
// The shard map says at which key each group begins: its split point. Suppose group b begins at "m", and
// that split point moves to "p". Then "nina" passes from b, the source, to a, the destination.
//
// Every group has the shard map in its log, so it knows which keys are its own. At no time may two
// groups serve the same key. So the group that gives keys away stops first, and the group that
// takes them starts last. In between, nobody serves them. A move has six phases:
//
//	plan     the first group   move 7 shifts this split point; whoever comes along may finish it
//	freeze   the source        I no longer serve these keys
//	copy     the destination   here they are, with their versions
//	take     the destination   they are mine now, and my versions go on above the source's
//	drop     the source        I delete my copies
//	done     the first group   the next move may begin
//
// Each phase is an entry in one group's log. The mover is the client that drives the move, usually a shell. The
// mover only says which phase to run next. The group checks for itself that the previous phase has happened (see
// Check), so a mover can be slow, wrong or dead, and no key is lost. The move's number is a fencing token: once a
// group has heard of move 7, it refuses every phase of the earlier moves.
//
// A move is kept small, so that its keys are not frozen for long. If the requested range has too many keys, the
// split point moves only part of the way, and further moves cover the rest.
//
// A phase passes through these files:
//
//	request.go  the mover sends the phases
//	check.go    a group checks that the previous phase has happened
//	phases.go   it applies the phase
//	map.go      it writes only the keys that it serves
//
// A group that was restored from a backup may have forgotten its phases: see fault_restored_missed.go.
package rebalance

import (
	"slices"

	"zeyrho/steps/01-map/kv"
)

// Phase is one of the six phases of a move.
type Phase string

// The phases. The package comment says what each of them means.
const (
	Plan   Phase = "plan"
	Freeze Phase = "freeze"
	Copy   Phase = "copy"
	Take   Phase = "take"
	Drop   Phase = "drop"
	Done   Phase = "done"
)

// phases lists the phases in their order.
var phases = []Phase{Plan, Freeze, Copy, Take, Drop, Done}

func (s Phase) index() int { return slices.Index(phases, s) }

// Move shifts one split point, so that a span of keys passes from a group to its neighbour.
type Move struct {
	Goal        Group    `json:"goal"` // the group whose first key (split point) changes; Goal.From is the new first key that was asked for
	Source      string   `json:"giver"`
	Destination string   `json:"taker"`
	Span        Span     `json:"span"`   // the keys that move; the freeze phase may shrink this range
	ShardMap    ShardMap `json:"layout"` // the shard map after the move

	Keys  int        `json:"keys,omitempty"`  // how many keys the source froze (stopped serving) for this move
	Clock kv.Version `json:"clock,omitempty"` // the source's version when it froze the keys; after taking them, the destination issues only higher versions

	bringsBack bool // whether the phase "take" also releases keys from quarantine; true only for entries written by older releases: see old_entries.go
}

// Number returns the number of the move. The first move is 1.
func (m Move) Number() int { return m.ShardMap.Number }

// Where returns the group that applies a phase of m.
func (m Move) Where(phase Phase) Group {
	name := m.ShardMap.Groups[0].Name
	switch phase {
	case Freeze, Drop:
		name = m.Source
	case Copy, Take:
		name = m.Destination
	}
	g, _ := m.ShardMap.Named(name)
	return g
}
