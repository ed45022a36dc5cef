package cases

import (
	"zeyrho/harness/internal/rig"
)

// SingleUserLoad has a single user try every kind of operation, on ordinary keys and on the key odd.
func SingleUserLoad(r *rig.Run, odd string) {
	r.Load("warm-up", 1, rig.AllKindsOfOps(r.Scaled(150), odd))
}

// Contended has eight users fight over four keys and a counter.
func Contended(r *rig.Run) {
	fight, count := rig.MixedOps(r.Scaled(20), rig.Keys(4)), rig.Increments(r.Scaled(5), "counter")
	r.Load("warm-up", 8, func(w *rig.Worker) {
		fight(w)
		w.Scan("k", "", 0)
		count(w)
	})
	r.ReadBack(append(rig.Keys(4), "counter")...)
}
