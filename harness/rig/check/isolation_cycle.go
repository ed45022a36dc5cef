package check

import (
	"cmp"
	"slices"

	"zeyrho/harness/rig/history"
)

// precedenceGraph lists, for every moment, the moments that come after it. Transaction i has three: it
// reads at 3i, it writes at 3i+1, and its client hears of it at 3i+2. If it reads and writes at a
// single moment, that is 3i.
//
// The moments of hearing form a chain, and a transaction comes after the last one before its call.
// So there are few arrows, however long the run.
type precedenceGraph [][]int

func (l *lists) buildPrecedenceGraph() precedenceGraph {
	next := make(precedenceGraph, 3*len(l.ops))
	arrow := func(from, to int) {
		if from >= 0 && to >= 0 && from != to {
			next[from] = append(next[from], to)
		}
	}
	write := func(i int) int {
		if i >= 0 && l.ops[i].Level == "snapshot" && l.ops[i].Writes != nil {
			return 3*i + 1
		}
		return 3 * i
	}
	var heard []int
	for i, op := range l.ops {
		arrow(3*i, write(i))
		for _, s := range l.observations[i] {
			if w := l.appenderAt(s.key, s.n-1); w != i {
				arrow(write(w), 3*i)
			}
			arrow(3*i, write(l.appenderAt(s.key, s.n)))
		}
		if op.Outcome == history.OK {
			arrow(write(i), 3*i+2)
			heard = append(heard, i)
		}
	}
	slices.SortStableFunc(heard, func(a, b int) int { return cmp.Compare(l.ops[a].Return, l.ops[b].Return) })
	for n := 1; n < len(heard); n++ {
		arrow(3*heard[n-1]+2, 3*heard[n]+2)
	}
	for i, op := range l.ops {
		n, _ := slices.BinarySearchFunc(heard, op.Call, func(j int, t int64) int { return cmp.Compare(l.ops[j].Return, t) })
		if n > 0 {
			arrow(3*heard[n-1]+2, 3*i)
		}
	}
	return next
}

// findCycle returns a cycle of transactions, in which each comes before the next and the last before
// the first, or nil if there is none. It prefers a short cycle among the early ones.
func (next precedenceGraph) findCycle() (best []int) {
	const walking, done = 1, 2
	state := make([]int8, len(next))
	var on []int // one moment of every cycle: where a walk along the arrows meets itself
	var walk func(m int)
	walk = func(m int) {
		state[m] = walking
		for _, to := range next[m] {
			if state[to] == walking {
				on = append(on, to)
			} else if state[to] != done {
				walk(to)
			}
		}
		state[m] = done
	}
	for m := range next {
		if state[m] == 0 {
			walk(m)
		}
	}
	slices.Sort(on)
	on = slices.Compact(on)
	for _, m := range on[:min(len(on), 50)] {
		if c := next.shortestCycleThrough(m); best == nil || len(c) < len(best) {
			best = c
		}
	}
	return best
}

// shortestCycleThrough returns the transactions on the shortest way from a moment back to it. Only
// steps from one transaction to another count: time passes by itself.
func (next precedenceGraph) shortestCycleThrough(start int) (way []int) {
	type step struct{ moment, from int }
	steps, now := []step{{start, -1}}, []int{0}
	seen := make([]bool, len(next))
	for {
		var later []int
		for i := 0; i < len(now); i++ {
			m := steps[now[i]].moment
			if m == start && now[i] > 0 {
				for s := steps[now[i]].from; s >= 0; s = steps[s].from {
					if steps[s].moment%3 < 2 {
						way = append(way, steps[s].moment/3)
					}
				}
				slices.Reverse(way)
				return slices.Compact(way)
			}
			if seen[m] {
				continue
			}
			seen[m] = true
			for _, to := range next[m] {
				steps = append(steps, step{to, now[i]})
				if to/3 == m/3 || to%3 == 2 {
					now = append(now, len(steps)-1)
				} else {
					later = append(later, len(steps)-1)
				}
			}
		}
		now = later
	}
}
