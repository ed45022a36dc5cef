package check

import (
	"maps"
	"slices"
	"strings"

	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slicesx"
)

// Serializable is the checker for transactions with conditions. Each takes effect at one instant between
// its call and its return, and all its conditions hold at that instant. If it met a conflict, one of them
// did not hold. One of unknown outcome may take effect, as a whole, at any instant after its call, or never.
// The same goes for every other operation on those keys. This is strict serializability.
//
// A transaction across groups is told no version, so the checker knows its writes by their values, which should
// be unique. It never compares the versions of two keys. It takes a scan as one read for each key, and does not
// see keys that are linked to no transaction, or only to refused ones: Once sees those. Nor does it see what a
// transaction has read on its way: that is for Isolation.
//
// Keys that no transaction links are checked apart, so cases on fresh keys cost little. If too many orders
// remain possible at once, the verdict is inconclusive.
func Serializable(h *history.History) Finding {
	found := serializableChecker.pass()
	for _, ops := range opsByLinkedKeys(h) {
		f := checkSerializable(ops)
		if f.Verdict == Violation {
			return f
		}
		if found.Verdict == Pass {
			found = f
		}
	}
	return found
}

// linkedKeys is a union-find structure. It maps a key to another that a transaction links it to.
type linkedKeys map[string]string

func (l linkedKeys) root(key string) string {
	parent, isLinked := l[key]
	if !isLinked || parent == key {
		return key
	}
	l[key] = l.root(parent)
	return l[key]
}

// opsByLinkedKeys returns the operations on each set of linked keys that has a transaction.
// Each slice is in the order of the calls.
func opsByLinkedKeys(h *history.History) (sets [][]*history.Op) {
	ops := slices.DeleteFunc(inCallOrder(h.Ops), saysNothing)
	links := linkedKeys{}
	for _, op := range ops {
		if op.Kind != history.Txn {
			continue
		}
		keys := keysTouched(op)
		for _, key := range keys {
			links[links.root(key)] = links.root(keys[0])
		}
	}

	setOf := map[string]int{} // by root
	for _, op := range ops {
		root := links.root(keysTouched(op)[0])
		if _, known := setOf[root]; op.Kind == history.Txn && !known {
			setOf[root] = len(sets)
			sets = append(sets, nil)
		}
	}

	keys := slices.Sorted(maps.Keys(links))
	for _, whole := range ops {
		for _, op := range splitScan(whole, keys) {
			if i, known := setOf[links.root(keysTouched(op)[0])]; known {
				sets[i] = append(sets[i], op)
			}
		}
	}
	return sets
}

// saysNothing reports whether op has neither shown a key nor can have changed one. A conflict shows nothing
// if the history lacks its conditions, as it does for a transaction that reads on its way.
func saysNothing(op *history.Op) bool {
	if op.Status == history.Conflict && !op.AcrossGroups && len(conditionsOf(op)) == 0 {
		return true
	}
	return op.Outcome == history.Fail || op.Outcome == history.Unknown && len(writesOf(op)) == 0 || len(keysTouched(op)) == 0
}

// splitScan returns a scan as gets, and any other operation as it is. The keys must be sorted.
func splitScan(op *history.Op, keys []string) []*history.Op {
	switch {
	case op.Kind != history.Scan:
		return []*history.Op{op}
	case op.Key == "": // a key that it does not show may be at another group
		return singleKeyReads(op, nil)
	}
	return singleKeyReads(op, keys)
}

func keysTouched(op *history.Op) []string {
	if op.Kind != history.Txn {
		return []string{op.Key}
	}
	return slicesx.Map(slices.Concat(op.Conditions, op.Writes), func(it history.Item) string { return it.Key })
}

// describeNoSerialOrder says that last cannot have had its answer, and shows the latest operations on its
// keys, and on those of the transactions that touch them.
func describeNoSerialOrder(ops []*history.Op, last *history.Op) Finding {
	const mostShown = 6
	keys, shown := keysTouched(last), []*history.Op{}
	isNear := func(op *history.Op) bool {
		return op != last && op.Call <= last.Return && slices.ContainsFunc(keysTouched(op), func(key string) bool { return slices.Contains(keys, key) })
	}
	for _, op := range slices.Backward(ops) {
		if op.Kind == history.Txn && isNear(op) {
			keys, shown = append(keys, keysTouched(op)...), append(shown, op)
			break
		}
	}
	for _, op := range slices.Backward(ops) {
		if len(shown) < mostShown && isNear(op) && !slices.Contains(shown, op) {
			shown = append(shown, op)
		}
	}
	slices.SortStableFunc(shown, func(a, b *history.Op) int { return a.ID - b.ID })

	var ids []int
	var lines []string
	for _, op := range append(shown, last) {
		when := "from " + formatInstant(op.Call)
		if op.Outcome == history.OK {
			when += " to " + formatInstant(op.Return)
		}
		ids, lines = append(ids, op.ID), append(lines, when+": "+describe.Op(*op))
	}
	rule := "a transaction must check its conditions and write its keys at one instant"
	if slices.ContainsFunc(ops, func(op *history.Op) bool { return op.AcrossGroups }) {
		rule += ", in all its groups"
	}
	return serializableChecker.violation(ids, "%s. No order of the requests explains the last of these answers:\n%s", rule, strings.Join(lines, "\n"))
}
