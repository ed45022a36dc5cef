package cases

import (
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/workload"
)

// LoadWithKills kills and restarts whatever holds the data, the given number of times.
func LoadWithKills(r *rig.Run, workers, times, n int) {
	LoadWithFault(r, workers, times, n, rig.Fault{Node: "store", Text: "kill -9, and restart", Do: r.KillAndRestart})
}

// LoadWithFault has workers write to n keys while f happens the given number of times. With many keys,
// some lost writes are never overwritten, so the final read notices that they are gone.
func LoadWithFault(r *rig.Run, workers, times, n int, f rig.Fault) {
	each := r.Scaled(40)
	faults := workload.SpreadFaults(r, times, workers*each, f)
	if times == 1 {
		faults[0].At = workload.LateFaultPoint(r, workers*each)
	}
	r.Load("faults", workers, workload.MixedOps(each, workload.Keys(n)), faults...)
	workload.CheckLiveness(r, workers)
	r.ReadBack(workload.Keys(n)...)
}

// PlainRestart returns a fault that kills the server and starts it again as it was.
func PlainRestart(r *rig.Run, _ int) rig.Fault {
	return rig.Fault{Node: r.TheServer().Name, Text: "kill -9, and restart", Do: r.KillAndRestart}
}

// killOften has workers write while the server is killed and restarted. Written data sits in the operating
// system's memory, which outlives the process. So even a server that never syncs may lose nothing here.
func killOften(r *rig.Run, restart func(*rig.Run, int) rig.Fault) {
	const workers = 6
	times, each := 6, r.Scaled(40)
	if r.Size == rig.Full {
		times = 100
	}
	var faults []rig.Fault
	for i, at := range workload.FaultPoints(r, times, workers*each) {
		f := restart(r, i)
		f.At = at
		faults = append(faults, f)
	}
	workload.LoadContended(r, workers, 3, each, workload.Keys(4), faults...)
}
