package raftrules

import (
	"cmp"
	"context"
	"slices"
	"time"
)

// shrinkInTime shrinks a failure for as long as a reader may be kept waiting. One that rests on the clock
// would take too long.
func (s *suite) shrinkInTime(t trial) trial {
	ctx, cancel := context.WithTimeout(s.ctx, 9*time.Second)
	defer cancel()
	for !t.RestsOnClock && !s.FailFast && ctx.Err() == nil {
		smaller, found := shrinkTrial(t, func(all []script) []trial { return s.tryScripts(ctx, all) })
		if !found {
			break
		}
		t = smaller
	}
	return t
}

// shrinkTrial returns a smaller trial that fails like t, if it finds one. A conversation takes seconds, so it
// leaves out each of several stretches of moves side by side, and then all those that it could do without.
// Package ddmin removes only one chunk in each round, which would take minutes here.
func shrinkTrial(t trial, try func([]script) []trial) (smaller trial, found bool) {
	const stretches = 20
	length := (len(t.moves) + stretches - 1) / stretches
	var singly []script
	for start := 0; start < len(t.moves); start += length {
		singly = append(singly, t.withoutMoves([]int{start}, length))
	}

	tried := try(singly)
	var needless []int
	var together []script
	for i, one := range tried {
		if one.failsLike(t) {
			needless = append(needless, i*length)
			together = append(together, t.withoutMoves(needless, length))
		}
	}
	if t.clusterSize > 3 {
		fewer := t.withoutMoves(needless, length)
		fewer.clusterSize = 3
		together = append(together, fewer)
	}

	tried = append(tried, try(together)...)
	tried = slices.DeleteFunc(tried, func(one trial) bool { return !one.failsLike(t) })
	if len(tried) == 0 {
		return t, false
	}
	return shortestTrial(tried), true
}

// shortestTrial returns the trial with the fewest moves, and among those the one with the fewest nodes.
func shortestTrial(tried []trial) trial {
	return slices.MinFunc(tried, func(a, b trial) int { return cmp.Or(len(a.moves)-len(b.moves), a.clusterSize-b.clusterSize) })
}

// failsLike reports whether t has failed in the same way as other.
func (t trial) failsLike(other trial) bool {
	if t.breach != nil && other.breach != nil {
		return t.breach.Rule == other.breach.Rule
	}
	return t.IsCertain() && t.breach == other.breach
}

// withoutMoves returns s without the stretches of moves that begin at starts.
func (s script) withoutMoves(starts []int, length int) script {
	all := s.moves
	s.moves = nil
	for i, m := range all {
		if !slices.Contains(starts, i-i%length) {
			s.moves = append(s.moves, m)
		}
	}
	return s
}
