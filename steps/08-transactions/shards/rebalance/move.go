// Package rebalance answers: how do keys move to another group while clients write them?
//
// The layout is the shard map, and a border is one of its split points. Suppose group b begins at "m",
// and that border moves to "p". Then "nina" passes from b, the giver, to a, the taker.
//
// Every group has the layout in its log, so it knows which keys are its own. At no time may two
// groups serve the same key. So the group that gives keys away stops first, and the group that
// takes them starts last. In between, nobody serves them. A move has six steps:
//
//	plan     the first group   move 7 shifts this border; whoever comes along may finish it
//	freeze   the giver         I no longer serve these keys
//	copy     the taker         here they are, with their versions
//	take     the taker         they are mine now, and my versions go on above the giver's
//	drop     the giver         I delete my copies
//	done     the first group   the next move may begin
//
// Each step is an entry in one group's log. The mover, usually a shell, only says which step is due.
// The group finds out for itself that the previous step has happened (see Check), so a mover can be
// slow, wrong or dead, and no key is lost. The move's number is a fencing token: a group refuses every
// step of a move that is older than the latest it has heard of.
//
// A move is small, so that its keys are not frozen for long. If there are too many, the border
// stops short of its goal, and it takes further moves to get there.
//
// A group that is restored from a backup may have forgotten its steps. The files named restored_*.go
// deal with that, and can wait. Begin those with restored_missed.go.
package rebalance

import (
	"slices"

	"zeyrho/steps/01-map/kv"
)

// Step is one of the six steps of a move.
type Step string

// The steps. The package comment says what each of them means.
const (
	Plan   Step = "plan"
	Freeze Step = "freeze"
	Copy   Step = "copy"
	Take   Step = "take"
	Drop   Step = "drop"
	Done   Step = "done"
)

// steps lists the steps in their order.
var steps = []Step{Plan, Freeze, Copy, Take, Drop, Done}

func (s Step) index() int { return slices.Index(steps, s) }

// Move shifts one border, so that a span of keys passes from a group to its neighbour.
type Move struct {
	Goal   Group  `json:"goal"` // where the mover wants a group to begin
	Giver  string `json:"giver"`
	Taker  string `json:"taker"`
	Span   Span   `json:"span"`   // the keys that move; freeze may narrow it
	Layout Layout `json:"layout"` // the layout after the move

	Keys  int        `json:"keys,omitempty"`  // how many keys were frozen
	Clock kv.Version `json:"clock,omitempty"` // the giver's version when it froze them

	bringsBack bool // only in the replay of an old log: see old_entries.go
}

// Number returns the number of the move. The first move is 1.
func (m Move) Number() int { return m.Layout.Number }

// Where returns the group that carries out a step of m.
func (m Move) Where(step Step) Group {
	name := m.Layout.Groups[0].Name
	switch step {
	case Freeze, Drop:
		name = m.Giver
	case Copy, Take:
		name = m.Taker
	}
	g, _ := m.Layout.Named(name)
	return g
}
