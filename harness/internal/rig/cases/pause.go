package cases

import (
	"fmt"
	"sync/atomic"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/internal/rig"
	"zeyrho/harness/internal/rig/workload"
	"zeyrho/harness/real"
)

// Pause returns how long a client stays paused.
func Pause(r *rig.Run) time.Duration {
	if r.Size == rig.Full {
		return 5 * time.Second
	}
	return 1500 * time.Millisecond
}

// PauseFor leaves a stopped client alone for d, then resumes it. The wait itself is the fault, so
// it is measured by the clock.
func PauseFor(r *rig.Run, w *rig.Worker, d time.Duration) {
	r.Sleep(d)
	if p := w.Current(); p != nil {
		r.Must(p.Continue())
	}
}

// pauseAsker stops a client in the middle of a request, when it has sent half of a large value.
func pauseAsker(r *rig.Run) {
	warning := make(chan *rig.Worker, 1)
	var paused atomic.Bool
	r.Load("faults", 5, func(w *rig.Worker) {
		select {
		case warning <- w: // the first worker to get here will be stopped
			for !paused.Load() && r.Ctx.Err() == nil { // large values: the stop will cut one of them in two
				w.Put("large", check.MakeValue(w.N, w.ValuesMade, 256<<10), nil)
				w.ValuesMade++
			}
		default:
			workload.MixedOps(r.Scaled(30), workload.Keys(4))(w) // keeps going for as long as the first worker is paused
		}
	}, rig.Fault{At: 20, Text: fmt.Sprintf("a client is stopped for %v in the middle of a large put", Pause(r)), Do: func() {
		defer paused.Store(true)
		w := <-warning
		link := stopMidRequest(r, w)
		PauseFor(r, w, Pause(r))
		r.Must(link.Pass())
	}})
	workload.CheckLiveness(r, 4)
}

// stopMidRequest stops a worker's process when half of a request has gone out. The system's buffers
// may hold the other half and would deliver it while the client is paused, so the link is frozen,
// too. Call Pass on the returned link to thaw it.
func stopMidRequest(r *rig.Run, w *rig.Worker) *real.Proxy {
	p := r.TheServer().Proxy(w.N)
	p.Trickle(real.ToServer, 400<<10) // so that a large put takes longer than what follows
	r.Sleep(300 * time.Millisecond)
	c := w.Current()
	if c == nil {
		r.Must(fmt.Errorf("client %d has no process", w.N))
	}
	p.Freeze(real.ToServer)
	r.Must(c.Stop())
	r.Expect("paused", true, "client %d is paused in the middle of a large put", w.N)
	return p
}
