package cases

import (
	"zeyrho/harness/internal/rig"
	"zeyrho/harness/internal/rig/workload"
)

// Contended has eight users fight over four keys and a counter.
func Contended(r *rig.Run) {
	fight, count := workload.MixedOps(r.Scaled(20), workload.Keys(4)), workload.Increments(r.Scaled(5), "counter")
	r.Load("warm-up", 8, func(w *rig.Worker) {
		fight(w)
		w.Scan("k", "", 0)
		count(w)
	})
	r.ReadBack(append(workload.Keys(4), "counter")...)
}
