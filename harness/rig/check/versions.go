package check

import (
	"cmp"
	"slices"

	"zeyrho/harness/rig/history"
)

// Versions is the checker for what versions promise across keys: a version is a position in one
// history. So it belongs to only one write, whichever replies name it. And a write that is called
// after a version was named gets a greater one.
//
// It sees writes that are done, and everything that a reply names. It does not see whether the
// right version was read: that is for Linearizable and Scans. A transaction writes several keys at
// one version, so if there are transactions, it compares the claims about a version key by key,
// except those of puts and deletes.
func Versions(h *history.History) Finding {
	plain := splitTxns(h)
	all := claimsOf(plain)
	if f := checkOneWritePerVersion(all, plain != h); f.Verdict != Pass {
		return f
	}
	if plain != h {
		if f := checkOneWritePerVersion(claimsOfPlainWrites(h), false); f.Verdict != Pass {
			return f
		}
	}
	return checkVersionsGrow(all)
}

// versionClaim is what a reply says about a version: that it belongs to a write to a certain key, and
// perhaps to which write.
type versionClaim struct {
	*history.Op
	write  bool // the reply is to the write itself
	exact  bool // it says whether the write was a put or a delete, and with which value
	delete bool
}

// noClaim is a claim that nobody makes.
var noClaim = versionClaim{Op: &history.Op{}}

// claimsOf returns all claims of a history, in the order of their replies.
func claimsOf(h *history.History) []versionClaim {
	out := make([]versionClaim, 0, len(h.Ops))
	for i := range h.Ops {
		switch op := &h.Ops[i]; {
		case op.Outcome != history.OK:
		case op.Kind == history.Scan:
			for _, get := range singleKeyReads(op, nil) {
				out = append(out, versionClaim{Op: get, exact: true})
			}
		case op.Status == history.Done:
			out = append(out, versionClaim{Op: op, write: op.Kind != history.Get, exact: true, delete: op.Kind == history.Delete})
		case op.Status == history.Conflict && op.Version != 0:
			out = append(out, versionClaim{Op: op})
		}
	}
	slices.SortStableFunc(out, func(a, b versionClaim) int { return cmp.Compare(a.Return, b.Return) })
	return out
}

// claimsOfPlainWrites returns the claims of the puts and deletes that were done outside any transaction.
func claimsOfPlainWrites(h *history.History) []versionClaim {
	isOther := func(c versionClaim) bool { return !c.write || c.Kind != history.Put && c.Kind != history.Delete }
	return slices.DeleteFunc(claimsOf(h), isOther)
}

// checkOneWritePerVersion checks that all claims about a version agree.
func checkOneWritePerVersion(all []versionClaim, byKey bool) Finding {
	first := make(map[history.Item]versionClaim, len(all)/2)
	for _, c := range all {
		if c.Version == 0 {
			return versionsChecker.violation([]int{c.ID}, "%s, but 0 is not a version", describeReply(c.Op))
		}
		w := history.Item{Version: c.Version}
		if byKey {
			w.Key = c.Key
		}
		before, ok := first[w]
		if ok && !claimsAgree(before, c) {
			return versionsChecker.violation([]int{before.ID, c.ID}, "version %d belongs to two writes: %s, and %s",
				c.Version, describeReply(before.Op), describeReply(c.Op))
		}
		if !ok || !before.write && c.exact {
			first[w] = c
		}
	}
	return versionsChecker.pass()
}

func claimsAgree(a, b versionClaim) bool {
	if a.Key != b.Key || a.write && b.write || a.delete || b.delete { // only its own reply names the version of a delete
		return false
	}
	return !a.exact || !b.exact || a.Value == b.Value
}

// checkVersionsGrow checks that a write that is done has a greater version than any that
// was named before the write was called.
func checkVersionsGrow(replies []versionClaim) Finding {
	writes := slices.DeleteFunc(slices.Clone(replies), func(c versionClaim) bool { return !c.write })
	slices.SortStableFunc(writes, func(a, b versionClaim) int { return cmp.Compare(a.Call, b.Call) })
	greatest := noClaim
	next := 0
	for _, w := range writes {
		for ; next < len(replies) && replies[next].Return < w.Call; next++ {
			if replies[next].Version > greatest.Version {
				greatest = replies[next]
			}
		}
		if w.Version <= greatest.Version {
			return versionsChecker.violation([]int{greatest.ID, w.ID}, "%s, in a request sent at %s, after version %d had been returned: %s: versions must increase",
				describeReply(w.Op), formatInstant(w.Call), greatest.Version, describeReply(greatest.Op))
		}
	}
	return versionsChecker.pass()
}
