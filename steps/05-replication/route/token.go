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
// Within a term, one node writes the log, so the greatest position includes the others.
// Between terms that is not so: the next leader may lack entries that the previous leader
// acknowledged, and reuse their indexes. A log with entry 110 of term 2 may or may not include
// entry 100 of term 1. The two positions alone do not tell.
//
// A read can find out, because it carries a position, and a server whose log lacks that position says
// so. A token usually has one position. It gets a second when a write, which carries no position, is
// answered in another term. Reads then carry the older position until a server shows that its log
// includes both.
//
// Invariants:
//   - The positions belong to different terms, oldest first.
//   - A position is dropped only if another position here is known to include it,
//     or if the client has been told that it has vanished.
type Token []node.Position

// Add records a position without assuming that it includes positions from other terms.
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

// Shown updates the token after a read was answered from a log that ends at p. The parameter need is
// the token as it was when the read was sent. The read carried need[0], so the server's log includes
// that position. Shown reports whether the log is known to include the remaining positions too.
func (t *Token) Shown(need []node.Position, p node.Position) (all bool) {
	if len(need) > 0 && need[0].Index <= p.Index { // true unless the server misbehaves
		t.Drop(need[0]) // p includes need[0], and is added in its place below
		need = need[1:]
	}
	t.Add(p)
	return !slices.ContainsFunc(need, func(q node.Position) bool { return q.Term != p.Term || q.Index > p.Index })
}
