package workload

import "zeyrho/harness/rig"

// This file draws the moments of a load's faults.

// SpreadFaults returns times copies of f, spread over n operations.
func SpreadFaults(r *rig.Run, times, n int, f rig.Fault) (faults []rig.Fault) {
	for _, f.At = range FaultPoints(r, times, n) {
		faults = append(faults, f)
	}
	return faults
}

// FaultPoints returns count random places among n operations, in order. None is at the very beginning or
// end.
func FaultPoints(r *rig.Run, count, n int) []int {
	at := make([]int, count)
	span := n * 8 / 10 / count
	for i := range at {
		at[i] = n/10 + i*span + r.Rand.IntN(max(span, 1))
	}
	return at
}

// LateFaultPoint draws a place among n operations: late enough that there is something to lose, and with
// too little still to come to overwrite it all.
func LateFaultPoint(r *rig.Run, n int) int { return n/2 + r.Rand.IntN(n/4) }
