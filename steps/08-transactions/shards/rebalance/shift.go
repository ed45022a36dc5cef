package rebalance

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/steps/01-map/kv"
)

// This file computes a move from the requested split point: its source, its destination, its key range and the
// resulting shard map.

// Shift returns the move after which the key range of the group goal.Name begins at the key goal.From. Its errors wrap
// kv.ErrInvalid.
func (sm ShardMap) Shift(goal Group) (Move, error) {
	sm.Number++
	switch i := sm.index(goal.Name); {
	case i < 0:
		return sm.insert(goal)
	case i == 0:
		return Move{}, invalid(`group %q is the first and always begins at ""; move the split point of the next group`, goal.Name)
	default:
		return sm.shift(i, goal)
	}
}

// shift returns the move that shifts the split point between groups i-1 and i to the key goal.From.
func (sm ShardMap) shift(i int, goal Group) (Move, error) {
	previous, old := sm.Groups[i-1], sm.Groups[i]
	share := sm.Share(old.Name)
	switch {
	case goal.From == old.From:
		return Move{}, invalid("group %q already begins at %.80q", old.Name, old.From)
	case goal.From <= previous.From:
		return Move{}, invalid("that would leave group %q no keys; choose a split point after %.80q", previous.Name, previous.From)
	case goal.From >= share.End():
		return Move{}, invalid("that would leave group %q no keys; choose a split point before %.80q", old.Name, share.To)
	}

	m := Move{Goal: goal, ShardMap: sm.withSplitPoint(goal.Name, goal.From)}
	if goal.From > old.From {
		m.Source, m.Destination = old.Name, previous.Name
		m.Span = Span{old.From, goal.From}
	} else {
		m.Source, m.Destination = previous.Name, old.Name
		m.Span = Span{goal.From, old.From}
	}
	return m, nil
}

// insert returns the move that adds a new group. The group that owns goal.From is split there, and the new
// group gets the upper part of its key range.
func (sm ShardMap) insert(goal Group) (Move, error) {
	source := sm.Owner(goal.From)
	switch {
	case goal.At == "":
		return Move{}, invalid("there is no group %.80q; if it is new, say where it is: URL[,URL...]", goal.Name)
	case goal.From == source.From:
		return Move{}, invalid("that would leave group %q no keys; choose a split point after %.80q", source.Name, source.From)
	}

	share := sm.Share(source.Name)
	sm.Groups = append(slices.Clone(sm.Groups), goal)
	slices.SortFunc(sm.Groups, func(a, b Group) int { return strings.Compare(a.From, b.From) })
	return Move{Goal: goal, Source: source.Name, Destination: goal.Name, Span: Span{goal.From, share.To}, ShardMap: sm}, nil
}

func invalid(format string, args ...any) error {
	return fmt.Errorf("%w move: %s", kv.ErrInvalid, fmt.Sprintf(format, args...))
}

// upwards reports whether the split point moves towards greater keys: the source loses its first keys.
func (m Move) upwards() bool { return m.ShardMap.index(m.Destination) < m.ShardMap.index(m.Source) }

// before returns the shard map as it was before move m.
func (m Move) before() ShardMap {
	sm := m.ShardMap
	sm.Number--
	switch destinationIsNew := sm.Share(m.Destination) == m.Span; {
	case destinationIsNew:
		sm.Groups = slices.DeleteFunc(slices.Clone(sm.Groups), func(g Group) bool { return g.Name == m.Destination })
		return sm
	case m.upwards():
		return sm.withSplitPoint(m.Source, m.Span.From)
	default:
		return sm.withSplitPoint(m.Destination, m.Span.To)
	}
}

// stopAt returns a smaller version of m, which moves the split point only as far as key.
func (m Move) stopAt(key string) Move {
	if m.upwards() {
		m.Span.To = key
	} else {
		m.Span.From = key
	}
	m.ShardMap = m.ShardMap.withSplitPoint(m.Goal.Name, key)
	return m
}
