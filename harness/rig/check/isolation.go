package check

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"zeyrho/harness/rig/history"
)

// Isolation is the checker for transactions that append to lists. A list is a value made of numbers
// separated by spaces. A transaction appends by reading the list and writing it back with more
// numbers at the end. Each number is appended to a key only once in a run.
//
// So every list tells its whole past, and that gives an order. A transaction that saw a number
// comes after the transaction that appended it; one that did not see it comes before. A transaction
// that ended before another began comes before it, too. If this goes round in a circle, no order
// explains what clients were told.
//
// The promise is strict. A serializable transaction happens at one moment between its call and its
// return. At the level snapshot there are two moments: it reads at the first and writes at the
// second, and in between nobody else writes to the same lists. Gets and scans at the freshest level
// count as transactions that only read. A transaction of unknown outcome has happened if anybody
// saw what it wrote. So Begin should be told what it will append, in case its program dies.
//
// The checker sees phantoms only if the history says which keys a scan did not find. It does not
// see keys that no transaction writes, or the reads of a transaction that did not commit. The
// method comes from Elle, by Kyle Kingsbury and Peter Alvaro.
func Isolation(h *history.History) Finding {
	l := &lists{inCallOrder(h.Ops), make(map[entry]int), make(map[string][]string), make([][]observation, len(h.Ops))}
	if f := l.findAppenders(); f.Verdict != Pass {
		return f
	}
	keys := slices.Sorted(maps.Keys(l.numbers))
	if len(keys) == 0 {
		return isolationChecker.inconclusive("no transaction appended anything")
	}
	seen := l.statesByKey(keys)
	for _, key := range keys {
		if f := l.orderNumbers(key, seen[key]); f.Verdict != Pass {
			return f
		}
	}
	if circle := l.buildPrecedenceGraph().findCycle(); circle != nil {
		return l.describeCycle(circle)
	}
	return isolationChecker.pass()
}

// lists is what a history says about lists. A transaction is identified by its index in ops.
type lists struct {
	ops          []*history.Op
	appenderOf   map[entry]int       // who appended a number
	numbers      map[string][]string // the numbers of each list, in the order they were appended
	observations [][]observation     // what each transaction saw
}

// entry is a number in a list.
type entry struct{ key, number string }

// observation says that a transaction saw the first n numbers of a list.
type observation struct {
	key string
	n   int
}

// listState is a list as a transaction read or wrote it.
type listState struct {
	list string
	txn  int
}

// findAppenders finds out who appended what.
func (l *lists) findAppenders() Finding {
	for i, op := range l.ops {
		read := make(map[string]string)
		for _, it := range op.Items {
			if before, ok := read[it.Key]; ok && before != it.Value {
				return l.violation([]int{i}, "%s read %s from %s, and then %s: that is not a consistent snapshot", l.txnName(i), quote(before), quote(it.Key), quote(it.Value))
			}
			read[it.Key] = it.Value
		}
		for _, w := range op.Writes {
			l.numbers[w.Key] = nil
			before := read[w.Key]
			had, all := len(strings.Fields(before)), strings.Fields(w.Value)
			if len(all) <= had || !strings.HasPrefix(w.Value, before) {
				return isolationChecker.inconclusive("%s read %s from %s and wrote %s: that is not an append to a list", l.txnName(i), quote(before), quote(w.Key), quote(w.Value))
			}
			for _, number := range all[had:] {
				e := entry{w.Key, number}
				if other, twice := l.appenderOf[e]; !twice || isRefused(l.ops[other]) {
					l.appenderOf[e] = i
				} else if !isRefused(l.ops[i]) {
					return isolationChecker.inconclusive("%s and %s both appended %s to %s: the checker needs each number to be appended only once", l.txnName(other), l.txnName(i), number, quote(w.Key))
				}
			}
		}
	}
	return isolationChecker.pass()
}

func (l *lists) txnName(i int) string { return fmt.Sprintf("T%d", l.ops[i].ID) }

// statesByKey returns, by key, every list that was read or written by an operation that happened.
func (l *lists) statesByKey(keys []string) map[string][]listState {
	seen := make(map[string][]listState)
	happened := make([]bool, len(l.ops))
	var show func(i int, items ...history.Item)
	show = func(i int, items ...history.Item) {
		happened[i] = true
		for _, it := range items {
			seen[it.Key] = append(seen[it.Key], listState{it.Value, i})
			for _, number := range strings.Fields(it.Value) {
				w, ok := l.appenderOf[entry{it.Key, number}]
				if ok && !happened[w] && l.ops[w].Outcome == history.Unknown && l.ops[w].Items != nil {
					show(w, slices.Concat(l.ops[w].Items, l.ops[w].Writes)...)
				}
			}
		}
	}
	for i, op := range l.ops {
		if op.Kind == history.Txn && op.Status == history.Done {
			show(i, slices.Concat(op.Items, op.Writes)...)
		} else if op.Level == "" {
			for _, get := range singleKeyReads(op, keys) {
				show(i, history.Item{Key: get.Key, Value: get.Value})
			}
		}
	}
	return seen
}

// orderNumbers finds the order of the numbers in a list, and records who saw how many. Each state of the
// list must extend the previous state.
func (l *lists) orderNumbers(key string, seen []listState) Finding {
	slices.SortStableFunc(seen, func(a, b listState) int { return cmp.Compare(len(a.list), len(b.list)) })
	var all []string
	for _, s := range seen {
		before := all
		all = strings.Fields(s.list)
		for n, number := range all {
			i, ok := l.appenderOf[entry{key, number}]
			switch {
			case !ok:
				return l.violation([]int{s.txn}, "%s saw a %s in %s, which nobody appended", l.txnName(s.txn), number, quote(key))
			case isRefused(l.ops[i]):
				return l.violation([]int{s.txn, i}, "%s saw the %s that %s appended to %s, although %s was told that it had aborted",
					l.txnName(s.txn), number, l.txnName(i), quote(key), l.txnName(i))
			case n < len(before) && number != before[n]:
				other := l.appenderOf[entry{key, before[n]}]
				return l.violation([]int{other, i}, "%s and %s both appended to %s when it held %s, one %s and the other %s: one of the two updates was lost",
					l.txnName(other), l.txnName(i), quote(key), quote(strings.Join(all[:n], " ")), before[n], number)
			}
		}
	}
	l.numbers[key] = all
	for _, s := range seen {
		l.observations[s.txn] = append(l.observations[s.txn], observation{key, len(strings.Fields(s.list))})
	}
	return isolationChecker.pass()
}

// appenderAt returns who appended the number at place n, or -1.
func (l *lists) appenderAt(key string, n int) int {
	if n < 0 || n >= len(l.numbers[key]) {
		return -1
	}
	return l.appenderOf[entry{key, l.numbers[key][n]}]
}

// describeCycle puts a circle of transactions into words.
func (l *lists) describeCycle(circle []int) Finding {
	clauses, kinds := make([]string, len(circle)), ""
	for n, a := range circle {
		b := circle[(n+1)%len(circle)]
		kind, why := l.explainPrecedence(a, b)
		kinds += kind
		clauses[n] = fmt.Sprintf("%s before %s, because %s", l.txnName(a), l.txnName(b), why)
	}
	name := map[string]string{"rr": "write skew: ", "rw": "read skew: ", "wr": "read skew: "}[kinds]
	end := "all"
	if len(circle) == 2 {
		end = "both"
	}
	clauses[len(circle)-1] = "and " + clauses[len(circle)-1]
	text := strings.Replace(strings.Join(clauses, "; "), " before", " must come before", 1)
	return l.violation(circle, "%s%s: they cannot %s be true", name, text, end)
}

// explainPrecedence says why a comes before b: b saw what a wrote (w), a ended before b began (t), or a did
// not see what b wrote (r).
func (l *lists) explainPrecedence(a, b int) (kind, why string) {
	for _, s := range l.observations[b] {
		if l.appenderAt(s.key, s.n-1) == a {
			return "w", fmt.Sprintf("%s saw the %s that %s appended to %s", l.txnName(b), l.numbers[s.key][s.n-1], l.txnName(a), quote(s.key))
		}
	}
	if l.ops[a].Outcome == history.OK && l.ops[a].Return < l.ops[b].Call {
		return "t", fmt.Sprintf("it had ended when %s began", l.txnName(b))
	}
	s := l.observations[a][slices.IndexFunc(l.observations[a], func(s observation) bool { return l.appenderAt(s.key, s.n) == b })]
	return "r", fmt.Sprintf("it did not see the %s that %s appended to %s", l.numbers[s.key][s.n], l.txnName(b), quote(s.key))
}

// violation appends to a sentence each transaction's client and the time it ended, or began if it
// has no end.
func (l *lists) violation(txns []int, format string, args ...any) Finding {
	f := isolationChecker.violation(nil, format, args...)
	var who []string
	for _, i := range txns {
		op := l.ops[i]
		f.Ops = append(f.Ops, op.ID)
		who = append(who, fmt.Sprintf("%s: client %d, %s", l.txnName(i), op.Client, formatInstant(max(op.Call, op.Return))))
	}
	f.Reason += " (" + strings.Join(who, "; ") + ")"
	return f
}
