package route

import (
	"cmp"
	"slices"

	"zeyrho/steps/05-replication/node"
)

// Token is a session token: it records how much of the log a client has seen, by reading or by writing.
// A read whose level is "session" carries that position, and a node answers only once it has applied the log up to there.
// That gives read-your-writes and monotonic reads. Simulated clients keep a Token too.
//
// Within a term, only one node writes the log. So a log that has a given position also has all earlier
// positions of that term, and the token keeps only the greatest. Across terms this does not hold: the next
// leader might lack entries that the previous leader acknowledged, and reuse their indexes. A log with entry
// 110 of term 2 may or may not include entry 100 of term 1. The two positions alone do not tell.
//
// Only a server can tell: a read carries a position, and the server reports an error if its log lacks that
// position. A write carries no position. So when a write is answered in a different term, the token gains a
// second position; usually it has just one. Reads then carry the older position, until a server shows that
// its log includes both.
//
// Invariants:
//   - The positions belong to different terms, oldest first.
//   - A position is dropped only if another position in the token is known to include it,
//     or if the client has been told that the position is no longer in the log.
type Token []node.Position

// Add records that the client has seen p. It replaces an earlier position of the same term. Positions of
// other terms are kept, because a log that has p might lack them.
func (t *Token) Add(p node.Position) {
	i, there := slices.BinarySearchFunc(*t, p, func(a, b node.Position) int { return cmp.Compare(a.Term, b.Term) })
	switch {
	case !there:
		*t = slices.Insert(*t, i, p)
	case (*t)[i].Index < p.Index:
		(*t)[i] = p
	}
}

// Drop removes p from the token, but only if p is the token's oldest position.
func (t *Token) Drop(p node.Position) {
	if len(*t) > 0 && (*t)[0] == p {
		*t = (*t)[1:]
	}
}

// Shown updates the token after a read was answered from a log that ends at p. The first argument is a copy of
// the token from when the read was sent. The read carried only the oldest of those positions, and the server has
// checked that one. Shown reports whether the server's log is known to include all the others too.
func (t *Token) Shown(need []node.Position, p node.Position) (all bool) {
	if len(need) > 0 && need[0].Index <= p.Index { // true unless the server misbehaves
		t.Drop(need[0]) // the log up to p includes this position, so p replaces it below
		need = need[1:]
	}
	t.Add(p)
	return !slices.ContainsFunc(need, func(q node.Position) bool { return q.Term != p.Term || q.Index > p.Index })
}
