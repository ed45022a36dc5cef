package cases

import (
	"slices"

	"zeyrho/harness/internal/rig"
)

// LoadWithKills kills and restarts whatever holds the data, the given number of times.
func LoadWithKills(r *rig.Run, workers, times, n int) {
	loadWithFault(r, workers, times, n, rig.Fault{Node: "store", Text: "kill -9, and restart", Do: r.KillAndRestart})
}

// loadWithFault has workers write to n keys while f happens the given number of times. With many keys,
// some lost writes are never overwritten, so the final read notices that they are gone.
func loadWithFault(r *rig.Run, workers, times, n int, f rig.Fault) {
	each := r.Scaled(40)
	faults := r.SpreadFaults(times, workers*each, f)
	if times == 1 {
		faults[0].At = r.LateFaultPoint(workers * each)
	}
	r.Load("faults", workers, rig.MixedOps(each, rig.Keys(n)), faults...)
	r.CheckLiveness(workers)
	r.ReadBack(rig.Keys(n)...)
}

// killKept has workers write while the server is killed and restarted, each time with the cell's
// next sync policy, if there are any. Written data sits in the operating system's memory, which
// outlives the process. So no policy may lose anything here. (A power loss is another matter.)
func killKept(r *rig.Run) {
	const workers = 6
	times, each := 6, r.Scaled(40)
	if r.Runner.Size == rig.Full {
		times = 100
	}
	var faults []rig.Fault
	for i, at := range r.FaultPoints(times, workers*each) {
		s, with, flags := r.TheServer(), "", r.Cell.Flags
		if n := len(r.Cell.Syncs); n > 0 {
			with = " with -sync " + r.Cell.Syncs[i%n]
			flags = append(slices.Clone(flags), "-sync", r.Cell.Syncs[i%n])
		}
		faults = append(faults, rig.Fault{At: at, Node: s.Name, Text: "kill -9, and restart" + with, Do: func() {
			s.Flags = flags
			r.KillAndRestart()
		}})
	}
	r.LoadContended(workers, 3, each, rig.Keys(4), faults...)
}
