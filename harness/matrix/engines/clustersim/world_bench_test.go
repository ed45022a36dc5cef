package clustersim_test

import (
	"runtime"
	"runtime/debug"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"zeyrho/harness/matrix/engines/clustersim"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

// BenchmarkWorld measures how many seconds are simulated in a second of CPU time. Nothing
// bare does the same job, so it compares a world without faults, which gets the most done,
// with a world that has them all. Run it with -cpu 1.
func BenchmarkWorld(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // the same as the simulation driver
	for _, column := range []string{"05", "06"} {
		var base float64 // 0 if -bench leaves the faults out
		b.Run(column+"/everything", func(b *testing.B) { base = simulatedPerSecond(b, "everything", column) })
		b.Run(column+"/baseline", func(b *testing.B) {
			speed := simulatedPerSecond(b, "baseline", column)
			if base > 0 {
				b.ReportMetric(speed/base, "baseline/everything")
			}
		})
	}
}

// simulatedPerSecond runs a scenario with one seed after another and reports its speed.
func simulatedPerSecond(b *testing.B, scenario, column string) float64 {
	s, err := clustersim.Find(scenario)
	require.NoError(b, err)
	var simulated, done float64
	var took time.Duration
	for seed := uint64(1); b.Loop(); seed++ {
		p, err := s.Draw(column, seed)
		require.NoError(b, err)
		p.Nodes, p.Acks = 5, 3
		// The plan may replace leaders while all is well. That is safe if a write is on
		// every disk, as when the plan was drawn, but not if it is on three of five.
		p.Faults = slices.DeleteFunc(p.Faults, func(f clustersim.Fault) bool { return f.Kind == clustersim.Promote })
		p.Work.Clients, p.Work.Rate, p.Work.Size = 25, 500, 50
		runtime.GC()
		began := cpuTime(b)
		r, err := clustersim.Run(p, false)
		took += cpuTime(b) - began
		require.NoError(b, err)
		require.NotEqual(b, check.Violation, r.Verdict, "seed %d: %s: %s", seed, r.Checker, r.Reason)
		simulated += r.Seconds
		for _, op := range r.History.Ops {
			if op.Outcome == history.OK {
				done++
			}
		}
	}
	speed := simulated / took.Seconds()
	b.ReportMetric(speed, "sim-s/s")
	b.ReportMetric(done/simulated, "ops/sim-s")
	b.ReportMetric(0, "ns/op") // hides it
	return speed
}

// cpuTime returns how long CPUs have worked for this process. A busy machine hardly changes it.
func cpuTime(b *testing.B) time.Duration {
	var r unix.Rusage
	require.NoError(b, unix.Getrusage(unix.RUSAGE_SELF, &r))
	return time.Duration(r.Utime.Nano() + r.Stime.Nano())
}
