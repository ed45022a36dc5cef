package route

import (
	"cmp"
	"slices"

	"zeyrho/steps/05-replication/node"
)

// seen records how much of the history a client has seen, by reading or by writing. A later read
// must not show less.
//
// Within an epoch, one node writes the history, so the greatest position includes the others.
// Between epochs that is not so: the next leader may lack entries that the previous leader
// acknowledged, and reuse their indexes. A history with entry 110 of epoch 2 may or may not include
// entry 100 of epoch 1. The two positions alone do not tell.
//
// A read can find out, because it carries a position, and a server that lacks the position says so.
// Most clients only ever have one position to carry. They get a second when a write, which carries
// none, is answered from another epoch. Reads then carry the older position until a server shows
// that its history includes both.
//
// Invariants:
//   - The positions belong to different epochs, oldest first.
//   - A position is dropped only if another position here is known to include it,
//     or if the client has been told that it has vanished.
type seen []node.Position

// add records a position without assuming that it includes positions from other epochs.
func (s *seen) add(p node.Position) {
	i, there := slices.BinarySearchFunc(*s, p, func(a, b node.Position) int { return cmp.Compare(a.Epoch, b.Epoch) })
	switch {
	case !there:
		*s = slices.Insert(*s, i, p)
	case (*s)[i].Index < p.Index:
		(*s)[i] = p
	}
}

// drop removes the oldest position, if it is p.
func (s *seen) drop(p node.Position) {
	if len(*s) > 0 && (*s)[0] == p {
		*s = (*s)[1:]
	}
}

// shown records that an answer shows the history up to p. That history includes need[0], which the
// read carried. shown reports whether it is known to include the rest of need too.
func (s *seen) shown(need []node.Position, p node.Position) (all bool) {
	if len(need) > 0 && need[0].Index <= p.Index { // true unless the server misbehaves
		s.drop(need[0]) // p stands for it
		need = need[1:]
	}
	s.add(p)
	return !slices.ContainsFunc(need, func(q node.Position) bool { return q.Epoch != p.Epoch || q.Index > p.Index })
}
