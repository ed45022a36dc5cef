package rebalance

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/steps/01-map/kv"
)

// This file works out the keys and the layouts of a move from where its border should go.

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
