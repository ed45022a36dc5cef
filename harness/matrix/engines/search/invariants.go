package search

import (
	"encoding/binary"
	"fmt"

	"zeyrho/steps/05-replication/node"
)

// Broken is a promise that does not hold.
type Broken struct {
	Promise string // the promise, in a few words
	Reason  string // what is wrong
}

func (b *Broken) Error() string { return b.Promise + ": " + b.Reason }

func broken(promise, format string, args ...any) error {
	return &Broken{promise, fmt.Sprintf(format, args...)}
}

// The promises.
const (
	oneLeader    = "one leader per term"
	onward       = "nobody leads a term that is over"
	matching     = "log matching"
	stays        = "committed entries stay"
	completeness = "a leader has what was committed"
	acknowledged = "acknowledged means committed"
	fresh        = "a read shows what was acknowledged before"
	lives        = "a node goes on"
)

// invariants is what an onlooker remembers of the past. It is part of the state, because whether the
// present is correct depends on it.
type invariants struct {
	committed []slot // committed[i] is entry i+1
	acked     uint64 // the last entry acknowledged to a client
	floor     uint64 // the value of acked when a client began to read
}

// slot is a committed entry and the epoch in which it was first declared committed.
type slot struct {
	entry
	reign node.Term
}

func (w invariants) key() string {
	b := binary.LittleEndian.AppendUint64(nil, w.acked)
	b = binary.LittleEndian.AppendUint64(b, w.floor)
	for _, s := range w.committed {
		b = binary.LittleEndian.AppendUint64(b, s.sum)
		b = binary.LittleEndian.AppendUint64(b, uint64(s.reign))
	}
	return string(b)
}

// see checks a node and returns the updated invariants.
func (w invariants) see(id node.ID, v *view) (invariants, error) {
	for i := range min(v.committed, uint64(len(v.log))) {
		e := v.log[i]
		if i == uint64(len(w.committed)) {
			w.committed = append(w.committed[:i:i], slot{e, v.term})
		}
		if was := w.committed[i]; was.sum != e.sum {
			return w, broken(stays, "%v says that %d@%v is committed; that was %d@%v, as said in term %v", id, i+1, e.term, i+1, was.term, was.reign)
		}
	}
	if !v.leads {
		return w, nil
	}
	if v.term.Leader() != id {
		return w, broken(oneLeader, "%v leads term %v", id, v.term)
	}
	for i, s := range w.committed {
		if s.reign < v.term && (i >= len(v.log) || v.log[i].sum != s.sum) {
			return w, broken(completeness, "%v leads term %v but does not have %d@%v, which was committed in term %v", id, v.term, i+1, s.term, s.reign)
		}
	}
	return w, nil
}

// hear checks a node's answer to a client.
func (w invariants) hear(id node.ID, a answer) (invariants, error) {
	i := a.at.Index
	switch {
	case a.read > 0 && i < w.floor:
		return w, broken(fresh, "%v answers with what was there at %v; before the client asked, entry %d had been acknowledged", id, a.at, w.floor)
	case i == 0 || i > uint64(len(w.committed)) || w.committed[i-1].term != a.at.Term:
		return w, broken(acknowledged, "%v answers with %v, which is not committed", id, a.at)
	case a.read == 0:
		w.acked = max(w.acked, i)
	}
	return w, nil
}

// match reports whether two logs are identical up to the last entry that both have. It also returns
// that entry's index.
func match(a, b *view) (at int, ok bool) {
	for i := min(len(a.log), len(b.log)) - 1; i >= 0; i-- {
		if a.log[i].term == b.log[i].term {
			return i + 1, a.log[i].sum == b.log[i].sum
		}
	}
	return 0, true
}
