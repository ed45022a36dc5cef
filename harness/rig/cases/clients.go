package cases

import (
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/workload"
)

// Contended has eight users fight over four keys and a counter. If each was done before the next had
// started, they fight again.
func Contended(r *rig.Run) {
	fight, count := workload.MixedOps(r.Scaled(20), workload.Keys(4)), workload.Increments(r.Scaled(5))
	for range 5 {
		r.Load("warm-up", 8, func(w *rig.Worker) {
			fight(w)
			w.Scan("k", "", 0)
			count(w)
		})
		if writesOverlap(r.Rec.History().Ops) {
			break
		}
	}
	r.ReadBack(append(workload.Keys(4), "counter")...)
	RequireOverlap(r, r.Rec.History().Ops)
}

// RequireOverlap makes the run inconclusive unless two clients have written the same key at the same time.
func RequireOverlap(r *rig.Run, ops []history.Op) {
	if !writesOverlap(ops) {
		r.Rec.Event(history.Event{Kind: history.Trouble, Text: "too little happened: no two writes of one key were in flight at the same time"})
	}
}

// writesOverlap reports whether a write began before another write of its key was answered. The ops must be
// in the order of their calls.
func writesOverlap(ops []history.Op) bool {
	busyUntil := map[string]int64{}
	for _, op := range ops {
		if op.Outcome != history.OK || op.Kind != history.Put && op.Kind != history.Delete {
			continue
		}
		if op.Call < busyUntil[op.Key] {
			return true
		}
		busyUntil[op.Key] = op.Return
	}
	return false
}
