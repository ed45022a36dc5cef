package sim

import "zeyrho/steps/05-replication/node"

// token is how much of the history a client has seen, as it must carry it to be
// shown no less at the level session: the greatest position of every epoch. See
// package route, which does the same for real clients.
type token map[node.Epoch]uint64

// next is what the client asks for: the oldest that is not known to be part of
// the later ones.
func (t token) next() (p node.Position) {
	for epoch, index := range t {
		if p.Index == 0 || epoch < p.Epoch {
			p = node.Position{Index: index, Epoch: epoch}
		}
	}
	return p
}

// add notes a position that the client was told of.
func (t token) add(p node.Position) {
	if p.Index > t[p.Epoch] {
		t[p.Epoch] = p.Index
	}
}

// shown notes that what was asked for with need is shown, in a history up to p.
// It says whether that is known to include everything else.
func (t token) shown(need, p node.Position) (all bool) {
	if need.Index <= p.Index && t.next() == need {
		delete(t, need.Epoch)
	}
	t.add(p)
	return len(t) == 0 || len(t) == 1 && p.Index > 0 && t[p.Epoch] == p.Index
}
