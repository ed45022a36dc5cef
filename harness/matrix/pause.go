package matrix

import (
	"fmt"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/workload"
)

func clientPaused() Scenario {
	return rowOf(cases.ClientPaused(), append([]Cell{
		{
			Column: "02", World: Real, Expect: Fails, FixedBy: "03", Checker: "gap", Run: pauseHolder, Flags: largeFileFlags,
			Why: "A process that is paused, not killed, keeps the lock: nobody else can write until it resumes.",
		},
	}, forColumns([]string{"03", "04"}, Cell{World: Real, Expect: Pass})...))
}

// pauseHolder stops a process of step 02 while it holds the lock: once for a long time, and several
// times for about as long as an impatient process might wait.
// It takes many pauses, because only one in the middle of an append shows the harm of such impatience.
func pauseHolder(r *rig.Run) {
	each := r.Scaled(40)
	body := func(w *rig.Worker) {
		w.Pad = 32 << 10 // so that a holder spends most of its time writing
		workload.MixedOps(each, workload.Keys(4))(w)
	}
	var faults []rig.Fault
	for i, at := range workload.FaultPoints(r, 10, 4*each) {
		d := 200 * time.Millisecond
		if i == 0 {
			d = cases.Pause(r)
		}
		faults = append(faults, rig.Fault{At: at, Text: fmt.Sprintf("a client is stopped for %v while it holds the lock", d), Do: func() {
			w := catchHolder(r)
			r.Expect("paused", true, "client %d held the lock while it was paused", w.N)
			cases.PauseFor(r, w, d)
		}})
	}
	r.Load("faults", 4, body, faults...)
	workload.CheckLiveness(r, 4)
}
