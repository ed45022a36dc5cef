package workload

import (
	"slices"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
)

// liveKeys returns the keys that CheckLiveness uses.
func liveKeys() []string { return []string{"live0", "live1", "live2"} }

// CheckLiveness follows the faults: everything has been repaired, and n users must be served again.
// Liveness judges that.
func CheckLiveness(r *rig.Run, n int) {
	r.Load(check.Liveness, n, MixedOps(recoveryOps, liveKeys()))
	h := r.Rec.History()
	if Liveness(n)(&h).Verdict == check.Violation {
		r.NoteNodes(check.Liveness)
	}
}

// CheckRecovery expects n users to be served again. Then it reads the given keys and the keys that
// CheckLiveness used.
func CheckRecovery(r *rig.Run, n int, keys ...string) {
	CheckLiveness(r, n)
	r.ReadBack(slices.Concat(keys, liveKeys())...)
}

// LoadContended runs a load during the faults. Every n-th worker increments a counter, whose total shows
// whether anything was lost or applied twice. The others fight over keys. Afterwards, everybody
// must be served again.
func LoadContended(r *rig.Run, workers, n, each int, keys []string, faults ...rig.Fault) {
	r.Load("faults", workers, WithCounting(n, each, MixedOps(each, keys)), faults...)
	CheckLiveness(r, workers)
	r.ReadBack(append(keys, "counter")...)
}
