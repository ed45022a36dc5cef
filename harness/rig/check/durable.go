package check

import (
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
)

// Durable is the checker for “acknowledged means kept”. In the quiet phase, after all faults, every
// key must show its last acknowledged write or a write of unknown outcome, and nothing else. Among
// acknowledged writes that overlap, the last is the one with the greatest version.
//
// It compares values, so they should be unique. It does not see a write that was lost and then
// overwritten. If a key was written but not read in the quiet phase, the verdict is inconclusive.
func Durable(h *history.History) Finding {
	h = splitTxnsWith(h, true) // a deleted key is absent afterwards, whether or not it was there
	byKey := writesByKey(h)
	all := keysOf(h)
	read := make(map[string]bool)
	lost := make(map[string]bool) // keys that showed something wrong
	var wrong Finding             // the first such finding
	for _, op := range inCallOrder(h.Ops) {
		if op.Phase != Quiet {
			continue
		}
		for _, get := range singleKeyReads(op, all) {
			read[get.Key] = true
			if f := checkRecoveredRead(get, byKey[get.Key]); f.Verdict != Pass {
				if len(lost) == 0 {
					wrong = f
				}
				lost[get.Key] = true
			}
		}
	}
	if len(lost) > 1 {
		wrong.Reason += "; " + describe.Plural(len(lost)-1, "other key") + " failed this check too"
	}
	if len(lost) > 0 {
		return wrong
	}
	for _, key := range all {
		if len(byKey[key]) > 0 && !read[key] {
			return durabilityChecker.inconclusive("nobody read %s in the quiet phase, although it had been written", quote(key))
		}
	}
	if len(read) == 0 {
		return durabilityChecker.inconclusive("nothing was read in the quiet phase")
	}
	return durabilityChecker.pass()
}

// writesByKey returns, for each key, the writes that happened or may have.
func writesByKey(h *history.History) map[string][]*history.Op {
	m := make(map[string][]*history.Op)
	for _, op := range inCallOrder(h.Ops) {
		write := op.Kind == history.Put || op.Kind == history.Delete
		if write && (op.Outcome == history.Unknown || op.Status == history.Done) {
			m[op.Key] = append(m[op.Key], op)
		}
	}
	return m
}

// checkRecoveredRead judges one read, given the writes to its key.
func checkRecoveredRead(get *history.Op, writes []*history.Op) Finding {
	last, ok := lastAcked(get, writes)
	if !ok && get.Status == history.Absent || ok && leavesKeyAsRead(last, get) {
		return durabilityChecker.pass()
	}
	for _, w := range writes {
		if leavesKeyAsRead(w, get) && w.Call <= get.Return && (w.Outcome == history.Unknown || w.Return >= get.Call) {
			return durabilityChecker.pass()
		}
	}
	ids := []int{get.ID}
	switch {
	case !ok:
		return durabilityChecker.violation(ids, "%s, which nobody had written", describeReply(get))
	case last.Kind == history.Delete:
		return durabilityChecker.violation(append(ids, last.ID), "%s, %s, but %s: the deleted key came back", describeReply(get), describeSendTime(get), describeEarlierReply(last))
	}
	return durabilityChecker.violation(append(ids, last.ID), "%s, %s, but %s: that write was lost", describeReply(get), describeSendTime(get), describeEarlierReply(last))
}

// leavesKeyAsRead reports whether the write w leaves its key as get found it.
func leavesKeyAsRead(w, get *history.Op) bool {
	return w.Kind == history.Delete && get.Status == history.Absent || w.Kind == history.Put && get.Status == history.Done && w.Value == get.Value
}

// lastAcked returns the last write that was acknowledged before get. If several have no write after
// them, they overlap, and their versions decide.
func lastAcked(get *history.Op, writes []*history.Op) (last *history.Op, ok bool) {
	var latest int64 = -1
	for _, w := range writes {
		if w.Outcome == history.OK && w.Return < get.Call {
			latest = max(latest, w.Call)
		}
	}
	for _, w := range writes {
		if w.Outcome == history.OK && w.Return < get.Call && w.Return >= latest && (!ok || w.Version > last.Version) {
			last, ok = w, true
		}
	}
	return last, ok
}
