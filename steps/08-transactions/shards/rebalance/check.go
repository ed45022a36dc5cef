package rebalance

import (
	"errors"
	"fmt"
)

var (
	// ErrTooEarly means that a phase of a move was requested before the previous phase had happened.
	ErrTooEarly = errors.New("too early")
	// ErrTooLate means that a later move has begun, or that a different plan has already taken this move's number.
	ErrTooLate = errors.New("too late")
)

// Report is a group's sharding state, as it is sent to other groups and to clients.
type Report struct {
	State
	Items []Item `json:"items,omitempty"` // the keys that the group is moving; set only if the caller asked for them

	// The next two fields are set only if the group has missed a move or belongs to another store: see State.Warning.
	Keys   int `json:"keys,omitempty"`   // how many keys the group has
	Strays int `json:"strays,omitempty"` // how many of the group's keys a rejoin would quarantine
}

// Ask fetches the report of a group. If withItems is set, the report includes the keys that are being moved.
type Ask func(g Group, withItems bool) (Report, error)

// Check validates r, a client's request to run a phase of a move, and returns the entry to log. The parameter own is
// this group's state. Check does not trust the client: it confirms the previous phase with the group responsible for
// that phase. For example, before the source group deletes the moved keys, it asks whether the destination serves them.
//
// A phase is never undone, so the answer is still true when the entry is applied, however late that is.
func Check(own State, r Request, ask Ask) (Entry, error) {
	if warning := own.Warning(); warning != "" {
		return Entry{}, invalid("%s", warning)
	}
	if own.fences(r.Move) {
		return Entry{}, tooLate(own, r.Move)
	}

	ask = withProgressCheck(own, ask)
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
		return Entry{Do: r.Do, Move: m}, nil // a duplicate, so applying the entry changes nothing
	}
	// Before freezing keys, check that the destination group is reachable. A move cannot be undone. So if the
	// destination were down, the keys would stay frozen until it came back.
	if r.Do == Freeze {
		if _, err := ask(m.Where(Take), false); err != nil {
			return Entry{}, err
		}
	}
	return checkPrevious(m, r.Do, ask)
}

// checkPlan validates a plan, and returns the entry that begins the move. The whole store allows only one move
// at a time.
func checkPlan(own State, r Request, ask Ask) (Entry, error) {
	next := own.ShardMap.Number + 1
	switch first := own.ShardMap.Groups[0].Name; {
	case own.Group != first:
		return Entry{}, invalid("send the plan to the first group, %q; this is group %q", first, own.Group)
	case own.Move.Number() == r.Move && own.Move.Goal == r.goal():
		return Entry{Do: Plan, Move: own.Move}, nil // a duplicate, so applying the entry changes nothing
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
	return plan, checkKeyRanges(own.ShardMap, m, ask)
}

// maxPlan limits the size in bytes of a move's encoded plan. The copy phase sends the plan and the keys in one message.
// If that message were too large for the destination group to read, the move could never finish.
var maxPlan = MaxBytes / 2

// findMove returns move n. If this group has not heard of that move yet, it asks the first group.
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

// expect checks that move n is the latest move known to this group, and has reached the given phase. If not, it returns an error.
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
