package rebalance

import (
	"errors"
	"fmt"
)

var (
	// ErrTooEarly is wrapped when the previous phase has not happened.
	ErrTooEarly = errors.New("too early")
	// ErrTooLate is wrapped when a later move has begun, or another plan has got the number.
	ErrTooLate = errors.New("too late")
)

// Report is what a group tells the others.
type Report struct {
	State
	Items []Item `json:"items,omitempty"` // its keys in transit, if they were asked for

	// Only a group that has a warning counts these.
	Keys   int `json:"keys,omitempty"`   // how many keys it has
	Strays int `json:"strays,omitempty"` // how many of them a rejoin would quarantine
}

// Ask returns the report of a group, with or without its keys in transit.
type Ask func(g Group, withItems bool) (Report, error)

// Check returns the entry that a group, whose state is own, must log for r. It takes nothing on
// trust from the mover: it asks the group of the previous phase whether that has happened. Told to
// drop, for example, the source first asks the destination whether it has taken the keys.
//
// A phase that has happened stays so. The answer is therefore still true when the entry is applied,
// however late that is.
func Check(own State, r Request, ask Ask) (Entry, error) {
	if warning := own.Warning(); warning != "" {
		return Entry{}, invalid("%s", warning)
	}
	if own.fences(r.Move) {
		return Entry{}, tooLate(own, r.Move)
	}

	ask = comparing(own, ask)
	if r.Do == Plan {
		return checkPlan(own, r, ask)
	}

	m, err := findMove(own, r.Move, ask)
	if err != nil {
		return Entry{}, err
	}
	if g := m.Where(r.Do); g.Name != own.Group {
		return Entry{}, invalid("send %s of move %d to group %q; this is group %q", r.Do, r.Move, g.Name, own.Group)
	}
	if own.reached(r.Move, r.Do) {
		return Entry{Do: r.Do, Move: m}, nil // applying it changes nothing
	}
	if r.Do == Freeze { // a move cannot be undone, so keys that were frozen for a silent destination would stay frozen
		if _, err := ask(m.Where(Take), false); err != nil {
			return Entry{}, err
		}
	}
	return checkPrevious(m, r.Do, ask)
}

// checkPlan returns the entry that begins a move. There is one move at a time in the whole store.
func checkPlan(own State, r Request, ask Ask) (Entry, error) {
	next := own.ShardMap.Number + 1
	switch first := own.ShardMap.Groups[0].Name; {
	case own.Group != first:
		return Entry{}, invalid("send the plan to the first group, %q; this is group %q", first, own.Group)
	case own.Move.Number() == r.Move && own.Move.Goal == r.goal():
		return Entry{Do: Plan, Move: own.Move}, nil // applying it changes nothing
	case own.Move.Number() == r.Move || r.Move < next:
		return Entry{}, fmt.Errorf("%w: there is already a move %d, with a different plan", ErrTooLate, r.Move)
	case own.Moving():
		return Entry{}, fmt.Errorf("%w: move %d is not done; finish it first", ErrTooEarly, own.Move.Number())
	case r.Move > next:
		return Entry{}, fmt.Errorf("%w: the next move is %d", ErrTooEarly, next)
	}

	m, err := own.ShardMap.Shift(r.goal())
	if err != nil {
		return Entry{}, err
	}
	plan := Entry{Do: Plan, Move: m}
	if size := len(plan.Record()); size > maxPlan {
		return Entry{}, invalid("with its shard map, the plan has %d bytes as JSON, and the limit is %d; shorten the addresses or the split points", size, maxPlan)
	}
	return plan, checkShares(own.ShardMap, m, ask)
}

// maxPlan bounds the record of a plan. A copy carries the plan as well as the keys, and if it were
// too large to be read, the keys would stay frozen.
const maxPlan = MaxBytes / 2

// findMove returns move n, which this group may not have heard of yet.
func findMove(own State, n int, ask Ask) (Move, error) {
	if own.Move.Number() == n {
		return own.Move, nil
	}

	first, err := ask(own.ShardMap.Groups[0], false)
	if err != nil {
		return Move{}, err
	}
	return first.Move, first.expect(n, Plan)
}

// checkPrevious returns the entry for a phase of m, if the previous phase has happened.
func checkPrevious(m Move, phase Phase, ask Ask) (Entry, error) {
	previous := phases[phase.index()-1]
	report, err := ask(m.Where(previous), phase == Copy)
	if err != nil {
		return Entry{}, err
	}
	return Entry{Do: phase, Move: report.Move, Items: report.Items}, report.expect(m.Number(), previous)
}

// expect returns an error unless move n is this group's latest and has got as far as phase.
func (s State) expect(n int, phase Phase) error {
	switch {
	case s.fences(n):
		return tooLate(s, n)
	case !s.reached(n, phase):
		return fmt.Errorf("%w: first send %s of move %d to group %q", ErrTooEarly, phase, n, s.Group)
	default:
		return nil
	}
}

func tooLate(s State, n int) error {
	return fmt.Errorf("%w: move %d is over, and group %q has heard of move %d", ErrTooLate, n, s.Group, s.Move.Number())
}
