package check

import (
	"cmp"
	"maps"
	"slices"
	"sort"

	"zeyrho/harness/rig/history"
)

// precheck finds replies on one key that cannot be true, without trying any order. Versions reveal
// most of the order, and most violations contradict them. This saves the search, which takes
// longest when there is no order to find.
type precheck struct {
	replies         []*history.Op          // sorted by Return
	greatestVersion []uint64               // greatestVersion[i] is the greatest version named in replies[:i+1]
	writeByVersion  map[uint64]*history.Op // the first write with each version
	versions        []uint64               // the keys of writeByVersion, sorted
	firstUnknownPut map[string]int64       // the first call of a put of unknown outcome, by value
	firstDelete     int64                  // the first call of a delete that may have happened
	firstDonePut    int64                  // the first reply to a put that was done
}

const never = 1<<63 - 1

func newPrecheck(ops []*history.Op) *precheck {
	q := &precheck{writeByVersion: make(map[uint64]*history.Op), firstUnknownPut: make(map[string]int64), firstDelete: never, firstDonePut: never}
	q.replies = slices.DeleteFunc(slices.Clone(ops), func(op *history.Op) bool { return op.Outcome != history.OK })
	slices.SortFunc(q.replies, func(a, b *history.Op) int { return cmp.Or(cmp.Compare(a.Return, b.Return), cmp.Compare(a.ID, b.ID)) })
	var greatest uint64
	for _, op := range q.replies {
		greatest = max(greatest, op.Version)
		q.greatestVersion = append(q.greatestVersion, greatest)
		if op.Kind == history.Get || op.Status != history.Done {
			continue
		}
		if _, twice := q.writeByVersion[op.Version]; !twice {
			q.writeByVersion[op.Version] = op
		}
		if op.Kind == history.Put {
			q.firstDonePut = min(q.firstDonePut, op.Return)
		}
	}
	for _, op := range ops {
		switch first, ok := q.firstUnknownPut[op.Value]; {
		case op.Kind == history.Put && op.Outcome == history.Unknown && (!ok || op.Call < first):
			q.firstUnknownPut[op.Value] = op.Call
		case op.Kind == history.Delete && (op.Outcome == history.Unknown || op.Status == history.Done):
			q.firstDelete = min(q.firstDelete, op.Call)
		}
	}
	q.versions = slices.Sorted(maps.Keys(q.writeByVersion))
	return q
}

// isImpossible reports whether a reply cannot be true.
func (q *precheck) isImpossible(op *history.Op) bool {
	before := sort.Search(len(q.replies), func(i int) bool { return q.replies[i].Return >= op.Call })
	var known uint64 // the key had reached at least this version before op began
	if before > 0 {
		known = q.greatestVersion[before-1]
	}
	write := op.Kind != history.Get && op.Status == history.Done
	switch {
	case op.Status == history.Done && op.Version == 0,
		op.Status == history.Conflict && op.Version == *op.If,
		sawAbsent(op) && q.firstDelete > op.Return && q.firstDonePut < op.Call:
		return true
	case write:
		return q.isImpossibleWrite(op, known)
	case op.Version != 0 && op.Version < known:
		return true
	case op.Kind == history.Get && op.Status == history.Done:
		w, ok := q.writeByVersion[op.Version]
		first, maybe := q.firstUnknownPut[op.Value]
		return ok && (w.Kind != history.Put || w.Value != op.Value || w.Call > op.Return) || !ok && (!maybe || first > op.Return)
	}
	return false
}

// isImpossibleWrite judges a write that is said to be done.
func (q *precheck) isImpossibleWrite(op *history.Op, known uint64) bool {
	switch {
	case op.Version <= known || q.writeByVersion[op.Version].ID != op.ID:
		return true
	case op.If == nil || *op.If == 0:
		return false
	}
	i, _ := slices.BinarySearch(q.versions, op.Version)
	return *op.If < known || i > 0 && q.versions[i-1] > *op.If
}

// sawAbsent reports whether op was told that the key was absent.
func sawAbsent(op *history.Op) bool {
	done := op.Status == history.Done
	return done && op.Kind != history.Get && op.If != nil && *op.If == 0 || !done && op.Version == 0
}
