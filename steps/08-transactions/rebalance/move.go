// Package rebalance answers: how do keys move to another group while clients write them?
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
// Each step is an entry in one group's log. The mover only says which step is due. The group finds
// out for itself that the previous step has happened (see Check), so a mover can be slow, wrong or
// dead, and no key is lost. The move's number is a fencing token: a group refuses every step of a
// move that is older than the latest it has heard of.
//
// A move is small, so that its keys are not frozen for long. If there are too many, the border
// stops short of its goal, and it takes further moves to get there.
//
// A group may forget its steps, if it is restored from a copy. The files missed.go, dispute.go,
// rejoin.go and aside.go deal with that, and can wait.
package rebalance

import (
	"fmt"
	"slices"
	"strings"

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

// upwards reports whether the border moves towards greater keys: the giver loses its first keys.
func (m Move) upwards() bool { return m.Layout.index(m.Taker) < m.Layout.index(m.Giver) }

// before returns the layout that m starts from.
func (m Move) before() Layout {
	l := m.Layout
	l.Number--
	switch takerIsNew := l.Share(m.Taker) == m.Span; {
	case takerIsNew:
		l.Groups = slices.DeleteFunc(slices.Clone(l.Groups), func(g Group) bool { return g.Name == m.Taker })
		return l
	case m.upwards():
		return l.withBorder(m.Giver, m.Span.From)
	default:
		return l.withBorder(m.Taker, m.Span.To)
	}
}

// stopAt returns m with its border at key, short of the goal.
func (m Move) stopAt(key string) Move {
	if m.upwards() {
		m.Span.To = key
	} else {
		m.Span.From = key
	}
	m.Layout = m.Layout.withBorder(m.Goal.Name, key)
	return m
}

// Shift returns the move after which the group goal.Name begins at goal.From. Its errors wrap
// kv.ErrInvalid.
func (l Layout) Shift(goal Group) (Move, error) {
	l.Number++
	switch i := l.index(goal.Name); {
	case i < 0:
		return l.insert(goal)
	case i == 0:
		return Move{}, invalid(`group %q is the first and always begins at ""; move the border of the next group`, goal.Name)
	default:
		return l.shift(i, goal)
	}
}

// shift returns the move of the border between the i-th group and the previous group.
func (l Layout) shift(i int, goal Group) (Move, error) {
	previous, old := l.Groups[i-1], l.Groups[i]
	share := l.Share(old.Name)
	switch {
	case goal.From == old.From:
		return Move{}, invalid("group %q already begins at %.80q", old.Name, old.From)
	case goal.From <= previous.From:
		return Move{}, invalid("that would leave group %q no keys; choose a border after %.80q", previous.Name, previous.From)
	case goal.From >= share.End():
		return Move{}, invalid("that would leave group %q no keys; choose a border before %.80q", old.Name, share.To)
	}

	m := Move{Goal: goal, Layout: l.withBorder(goal.Name, goal.From)}
	if goal.From > old.From {
		m.Giver, m.Taker = old.Name, previous.Name
		m.Span = Span{old.From, goal.From}
	} else {
		m.Giver, m.Taker = previous.Name, old.Name
		m.Span = Span{goal.From, old.From}
	}
	return m, nil
}

// insert returns the move that gives a new group the end of another group's share.
func (l Layout) insert(goal Group) (Move, error) {
	giver := l.Owner(goal.From)
	switch {
	case goal.At == "":
		return Move{}, invalid("there is no group %.80q; if it is new, say where it is: URL[,URL...]", goal.Name)
	case goal.From == giver.From:
		return Move{}, invalid("that would leave group %q no keys; choose a border after %.80q", giver.Name, giver.From)
	}

	share := l.Share(giver.Name)
	l.Groups = append(slices.Clone(l.Groups), goal)
	slices.SortFunc(l.Groups, func(a, b Group) int { return strings.Compare(a.From, b.From) })
	return Move{Goal: goal, Giver: giver.Name, Taker: goal.Name, Span: Span{goal.From, share.To}, Layout: l}, nil
}

func invalid(format string, args ...any) error {
	return fmt.Errorf("%w move: %s", kv.ErrInvalid, fmt.Sprintf(format, args...))
}
