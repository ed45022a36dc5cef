package check

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"zeyrho/harness/rig/history"
)

// Scans is the checker for pages: a page must show the store at one instant between its call and
// its return. Versions are positions in one log, so there must be a version V at which the
// whole page was true. Every item is the last write to its key up to V, and every key that the page
// leaves out is absent at V. V is no less than any version named before the scan was called, and
// less than the version of any write called after it returned.
//
// About a write of unknown outcome, Scans knows only what replies name. So it never blames a store
// for such a write, and may miss a page that is wrong because of one. It trusts versions, so run
// Versions too. It does not compare pages with one another: several pages are several instants.
// And it accepts a page that says More although no key follows; Model objects to that.
func Scans(h *history.History) Finding {
	h = splitTxns(h)
	w := newTimeline(h)
	for _, op := range inCallOrder(h.Ops) {
		if op.Kind != history.Scan || op.Outcome != history.OK {
			continue
		}
		if f := w.checkPage(op); f.Verdict != Pass {
			return f
		}
	}
	return scansChecker.pass()
}

// knownWrites is what the replies reveal about the history of each key.
type knownWrites struct {
	sortedKeys     []string                  // all keys
	claimsByKey    map[string][]versionClaim // one claim per version, sorted by version
	maybeDeleted   map[string]bool           // keys with a delete of unknown outcome
	claimsByReturn []versionClaim            // all claims, by Return

	lastDelete map[string]uint64 // the version of each key's last known delete
}

func newWrites(h *history.History) *knownWrites {
	w := &knownWrites{sortedKeys: keysOf(h), claimsByKey: make(map[string][]versionClaim), maybeDeleted: make(map[string]bool), claimsByReturn: claimsOf(h), lastDelete: make(map[string]uint64)}
	for i := range h.Ops {
		if op := &h.Ops[i]; op.Kind == history.Delete && op.Outcome == history.Unknown {
			w.maybeDeleted[op.Key] = true
		}
	}
	for _, c := range w.claimsByReturn {
		w.claimsByKey[c.Key] = append(w.claimsByKey[c.Key], c)
		if c.delete {
			w.lastDelete[c.Key] = max(w.lastDelete[c.Key], c.Version)
		}
	}
	for key, list := range w.claimsByKey {
		slices.SortStableFunc(list, func(a, b versionClaim) int {
			return cmp.Or(cmp.Compare(a.Version, b.Version), cmp.Compare(b.weight(), a.weight()))
		})
		w.claimsByKey[key] = slices.CompactFunc(list, func(a, b versionClaim) bool { return a.Version == b.Version })
	}
	return w
}

// timeline adds to knownWrites what it takes to place a page in time.
type timeline struct {
	*knownWrites
	puts          map[keyValue]bool // somebody may have put it
	greatestSoFar []versionClaim    // greatestSoFar[i] has the greatest version in claimsByReturn[:i+1]
	writesByCall  []versionClaim    // writes, by Call
	leastToCome   []versionClaim    // leastToCome[i] has the least version in writesByCall[i:]
}

type keyValue struct{ key, value string }

func newTimeline(h *history.History) *timeline {
	w := &timeline{knownWrites: newWrites(h), puts: make(map[keyValue]bool)}
	for _, op := range h.Ops {
		if op.Kind == history.Put && (op.Outcome == history.Unknown || op.Status == history.Done) {
			w.puts[keyValue{op.Key, op.Value}] = true
		}
	}
	for i, c := range w.claimsByReturn {
		if c.write {
			w.writesByCall = append(w.writesByCall, c)
		}
		if i > 0 && w.greatestSoFar[i-1].Version > c.Version {
			c = w.greatestSoFar[i-1]
		}
		w.greatestSoFar = append(w.greatestSoFar, c)
	}
	slices.SortStableFunc(w.writesByCall, func(a, b versionClaim) int { return cmp.Compare(a.Call, b.Call) })
	w.leastToCome = slices.Clone(w.writesByCall)
	for i := len(w.leastToCome) - 2; i >= 0; i-- {
		if w.leastToCome[i+1].Version < w.leastToCome[i].Version {
			w.leastToCome[i] = w.leastToCome[i+1]
		}
	}
	return w
}

// weight ranks the reply to a write above what other replies say about it.
func (c versionClaim) weight() int {
	switch {
	case c.write:
		return 2
	case c.exact:
		return 1
	}
	return 0
}

// greatestClaimBefore returns the claim with the greatest version that was named before an
// instant.
func (w *timeline) greatestClaimBefore(instant int64) versionClaim {
	n, _ := slices.BinarySearchFunc(w.claimsByReturn, instant, func(c versionClaim, t int64) int { return cmp.Compare(c.Return, t) })
	if n == 0 {
		return noClaim
	}
	return w.greatestSoFar[n-1]
}

// leastWriteAfter returns the write with the least version that was called after an
// instant.
func (w *timeline) leastWriteAfter(instant int64) versionClaim {
	n, _ := slices.BinarySearchFunc(w.writesByCall, instant+1, func(c versionClaim, t int64) int { return cmp.Compare(c.Call, t) })
	if n == len(w.leastToCome) {
		return versionClaim{Op: &history.Op{Version: math.MaxUint64}}
	}
	return w.leastToCome[n]
}

// splitAtVersion returns the known writes to key up to version v, and those after it.
func (w *knownWrites) splitAtVersion(key string, v uint64) (earlier, later []versionClaim) {
	list := w.claimsByKey[key]
	n := sort.Search(len(list), func(i int) bool { return list[i].Version > v })
	return list[:n], list[n:]
}

// mayBeAbsentAt reports whether key may have been absent at version v.
func (w *knownWrites) mayBeAbsentAt(key string, v uint64) bool {
	last, known := w.lastWriteUpTo(key, v)
	return !known || last.delete || w.maybeDeleted[key]
}

// versionRange is the range of versions at which a page can have been true, from low to just below high. It
// also holds the reasons for those bounds: items, and the writes that replaced them.
type versionRange struct {
	low, high         uint64
	lowItem, highItem history.Item // Version is 0 if the bound does not come from an item
	lowWhy, highWhy   versionClaim
}

func (w *timeline) checkPage(op *history.Op) Finding {
	if wrong := checkPageShape(op); wrong != "" {
		return scansChecker.violation([]int{op.ID}, "%s and %s", describeReply(op), wrong)
	}
	s := versionRange{lowWhy: w.greatestClaimBefore(op.Call), highWhy: w.leastWriteAfter(op.Return)}
	s.low, s.high = s.lowWhy.Version, s.highWhy.Version
	for _, it := range op.Items {
		if !w.puts[keyValue{it.Key, it.Value}] {
			return scansChecker.violation([]int{op.ID}, "%s: the page shows %s as %s, which nobody wrote",
				describeReply(op), quote(it.Key), describeValue(it.Value, it.Version))
		}
		if it.Version > s.low {
			s.low, s.lowItem, s.lowWhy = it.Version, it, noClaim
		}
		if _, later := w.splitAtVersion(it.Key, it.Version); len(later) > 0 && later[0].Version < s.high {
			s.high, s.highItem, s.highWhy = later[0].Version, it, later[0]
		}
	}
	if s.low >= s.high {
		return s.violation(op)
	}
	return w.checkOmittedKeys(op, s)
}

// checkOmittedKeys looks for a version of s at which all keys that the page covers and
// does not show were absent.
func (w *timeline) checkOmittedKeys(op *history.Op, s versionRange) Finding {
	var absent []string
	instants := []uint64{s.low}
	for _, key := range coveredKeys(op, w.sortedKeys) {
		if pageHasKey(op, key) {
			continue
		}
		absent = append(absent, key)
		_, later := w.splitAtVersion(key, s.low)
		for _, c := range later {
			if c.Version >= s.high {
				break
			}
			if c.delete {
				instants = append(instants, c.Version)
			}
		}
	}
	var missed string
	for _, v := range slices.Backward(instants) {
		n := slices.IndexFunc(absent, func(key string) bool { return !w.mayBeAbsentAt(key, v) })
		if n < 0 {
			return scansChecker.pass()
		}
		missed = absent[n]
	}
	put, _ := w.lastWriteUpTo(missed, s.low)
	return scansChecker.violation([]int{op.ID, put.ID}, "%s: the page leaves out %s, which existed at the same time as the rest of the page (at version %d): %s",
		describeReply(op), quote(missed), s.low, describeReply(put.Op))
}

func (s versionRange) violation(op *history.Op) Finding {
	low, high := s.lowItem, s.highItem
	ids := []int{op.ID}
	for _, c := range []versionClaim{s.lowWhy, s.highWhy} {
		if c.Version != 0 && c.Version != math.MaxUint64 {
			ids = append(ids, c.ID)
		}
	}
	switch {
	case low.Version != 0 && high.Version != 0:
		return scansChecker.violation(ids, "%s: the page shows %s as %s together with %s as %s, but the latter had already been replaced by version %d: they never existed at the same time (%s)",
			describeReply(op), quote(low.Key), describeValue(low.Value, low.Version), quote(high.Key), describeValue(high.Value, high.Version), s.high, describeReply(s.highWhy.Op))
	case high.Version != 0:
		return scansChecker.violation(ids, "%s: the page shows %s as %s, which version %d had replaced, although version %d had been returned before the scan was sent at %s: %s",
			describeReply(op), quote(high.Key), describeValue(high.Value, high.Version), s.high, s.low, formatInstant(op.Call), describeReply(s.lowWhy.Op))
	case low.Version != 0:
		return scansChecker.violation(ids, "%s: the page shows %s as %s, although version %d belongs to a write that was sent only later, at %s: %s",
			describeReply(op), quote(low.Key), describeValue(low.Value, low.Version), s.high, formatInstant(s.highWhy.Call), describeReply(s.highWhy.Op))
	}
	return scansChecker.violation(ids, "%s, but the page was never true at one instant: version %d had been returned before the scan was sent, and version %d belongs to a write that was sent later",
		describeReply(op), s.low, s.high)
}
