package problems

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"zeyrho/harness/util/slicesx"
)

// operation is a bar in a history of one key, which holds 0 at first.
type operation struct {
	start, end int // no two times in a history are the same
	isPut      bool
	value      int
	timedOut   bool // at end, its client gave up
}

// blank is the value of a get whose answer the student fills in.
const blank = -1

func (op operation) precedes(other operation) bool { return !op.timedOut && op.end < other.start }

type history []operation

// explainedBy reports whether an order, or its beginning, respects real time and gives every get its answer.
// A put that never took effect can stand last.
func (h history) explainedBy(order []int) bool {
	value := 0
	for at, i := range order {
		for j, other := range h {
			if other.precedes(h[i]) && !slices.Contains(order[:at], j) {
				return false
			}
		}
		if h[i].isPut {
			value = h[i].value
		} else if h[i].value != value {
			return false
		}
	}
	return true
}

// flawOf names the first operation that an order does not explain.
func (h history) flawOf(order []int) string {
	value := 0
	for at, i := range order {
		for _, later := range order[at+1:] {
			if h[later].precedes(h[i]) {
				return fmt.Sprintf("your order has %s before %s, but %[2]s had ended before %[1]s began", letter(i), letter(later))
			}
		}
		if h[i].isPut {
			value = h[i].value
		} else if h[i].value != value {
			return fmt.Sprintf("in your order %s returns %d, but its client was told %d", letter(i), value, h[i].value)
		}
	}
	return ""
}

func (h history) isLinearizable() bool { return ordersThat(len(h), h.explainedBy) != nil }

// answersOf returns the values that get i could return, if it were the only get.
func (h history) answersOf(i int) (values []int) {
	puts := slicesx.Filter(h, func(op operation) bool { return op.isPut })
	for _, source := range append(slices.Clone(puts), operation{start: -2, end: -1}) {
		overwritten := slices.ContainsFunc(puts, func(put operation) bool { return source.precedes(put) && put.precedes(h[i]) })
		if !overwritten && !h[i].precedes(source) {
			values = append(values, source.value)
		}
	}
	return values
}

// drawHistory returns a history in which each get, taken alone, is right. Its operations are sorted by their start.
func drawHistory(rng *rand.Rand, length, puts int, withTimeout bool) history {
	var h history
	var open []int
	for now := range 2 * length {
		if len(h) < length && (len(open) == 0 || len(open) < 3 && !oneIn(rng, 3)) {
			open = append(open, len(h))
			h = append(h, operation{start: now})
		} else {
			i := rng.IntN(len(open))
			h[open[i]].end = now
			open = slices.Delete(open, i, i+1)
		}
	}
	for n, i := range rng.Perm(length - 1)[:puts] {
		h[i].isPut, h[i].value, h[i].timedOut = true, n+1, withTimeout && n == 0
	}
	for i := range h {
		if !h[i].isPut {
			h[i].value = oneOf(rng, h.answersOf(i)...)
		}
	}
	return h
}

// bars draws h, with a name before each operation.
func (h history) bars(names []string) string {
	const scale = 3
	var t table
	for i, op := range h {
		label, end := fmt.Sprintf("get: %d", op.value), "|"
		if op.isPut {
			label = fmt.Sprintf("put %d", op.value)
		} else if op.value == blank {
			label = "get: __"
		}
		if op.timedOut {
			end = "?"
		}
		t.add("%s\t%s\t%s|%s%s", names[i], label, strings.Repeat(" ", scale*op.start), strings.Repeat("-", scale*(op.end-op.start)-1), end)
	}
	return t.String()
}

const (
	aboutBars     = "A key holds 0 at first. Each bar is one client's operation, from request to answer, and time runs to the right."
	aboutTimeouts = " A bar that ends in ? got no answer: there its client gave up."
)

func placeDots(rng *rand.Rand) (task, bool) {
	h := drawHistory(rng, 7, 3, false)
	orders := ordersThat(len(h), h.explainedBy)
	if orders == nil {
		return task{}, false
	}
	byStart := indexes(len(h))
	byEnd := slices.SortedFunc(slices.Values(byStart), func(i, j int) int { return cmp.Compare(h[i].end, h[j].end) })
	return task{
		text: []string{aboutBars, h.bars(letters(len(h))), "This history is linearizable. Write the seven letters in an order that shows it."},
		key:  key{ordering(letters(len(h)), orders[0], h.explainedBy, h.flawOf)},
	}, len(orders) <= 3 && !h.explainedBy(byStart) && !h.explainedBy(byEnd)
}

func judgeHistories(rng *rand.Rand) (task, bool) {
	text := []string{aboutBars + aboutTimeouts}
	var linearizable []string
	for _, name := range letters(4) {
		wanted, withTimeout := oneIn(rng, 2), oneIn(rng, 2)
		h := drawHistory(rng, 5, 2, withTimeout)
		for h.isLinearizable() != wanted || !h.hasTwoAnswers() {
			h = drawHistory(rng, 5, 2, withTimeout)
		}
		if wanted {
			linearizable = append(linearizable, name)
		}
		text = append(text, h.bars([]string{name, "", "", "", ""}))
	}
	text = append(text, "Which of the four histories are linearizable? Write their letters, or none.")
	return task{text, key{subset(linearizable, letters(4)).withTicks().named("linearizable", "linearisable").about("history", "histories")}}, true
}

// hasTwoAnswers reports whether the gets of h don't all return the same value.
func (h history) hasTwoAnswers() bool {
	gets := slicesx.Filter(h, func(op operation) bool { return !op.isPut })
	return slices.ContainsFunc(gets, func(op operation) bool { return op.value != gets[0].value })
}

func fillInRead(rng *rand.Rand) (task, bool) {
	h := drawHistory(rng, 7, 4, true)
	i := rng.IntN(len(h))
	if h[i].isPut {
		return task{}, false
	}
	var possible []int
	for _, value := range h.answersOf(i) {
		h[i].value = value
		if h.isLinearizable() {
			possible = append(possible, value)
		}
	}
	h[i].value = blank
	return task{
		text: []string{
			aboutBars + aboutTimeouts,
			h.bars(letters(len(h))),
			"The store is linearizable. Write all the values that " + letter(i) + " may return.",
		},
		key: key{subset(numerals(possible), numerals(indexes(5))).with(digits).withTicks().named(letter(i), "values").about("may return", "can return")},
	}, len(possible) >= 2 && len(possible) < len(h.answersOf(i)) // the other gets rule out a value
}
