package cases

import (
	"fmt"
	"sync/atomic"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/rig/workload"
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

// pauseAsker stops a client in the middle of a request, when it has sent a part of a large value.
func pauseAsker(r *rig.Run) {
	const victim = 0
	u := &uploader{link: r.TheServer().Proxy(victim)}
	started := make(chan *rig.Worker, 1)
	var paused atomic.Bool
	r.Load("faults", 5, func(w *rig.Worker) {
		if w.N != victim {
			workload.MixedOps(r.Scaled(30), workload.Keys(4))(w) // keeps going for as long as the victim is paused
			return
		}
		started <- w
		for !paused.Load() && r.Ctx.Err() == nil {
			u.put(w)
		}
	}, rig.Fault{At: 20, Text: fmt.Sprintf("a client is stopped for %v in the middle of a large put", Pause(r)), Do: func() {
		defer paused.Store(true)
		w := <-started
		if u.freezeHalfway(r) {
			stopClient(r, w)
			PauseFor(r, w, Pause(r))
		}
		r.Must(u.link.Pass())
	}})
	workload.CheckLiveness(r, 4)
}

// stopClient stops a worker's process. A run in which that never happens is undecided.
func stopClient(r *rig.Run, w *rig.Worker) {
	c := w.Current()
	if c == nil {
		r.Must(fmt.Errorf("client %d has no process", w.N))
	}
	r.Must(c.Stop())
	r.Expect("paused", true, "client %d is paused in the middle of a large put", w.N)
}

// uploader puts large values through one link, and knows how much of the current one has reached the server.
type uploader struct {
	link   *real.Proxy
	before atomic.Int64 // the bytes that the link had carried when the current put began
}

const largeValue = 256 << 10

func (u *uploader) put(w *rig.Worker) {
	u.before.Store(u.link.Carried(real.ToServer))
	w.Put("large", check.MakeValue(w.N, w.ValuesMade, largeValue), nil)
	w.ValuesMade++
}

// isHalfway reports whether the server has the beginning of a value, and lacks its end.
func (u *uploader) isHalfway() bool {
	sent := u.link.Carried(real.ToServer) - u.before.Load()
	return largeValue/4 <= sent && sent <= largeValue*3/4
}

// freezeHalfway freezes the link in the middle of a put, and reports whether it has caught one. Stopping the
// client is not enough: the system's buffers may hold the rest of the value, and would deliver it.
func (u *uploader) freezeHalfway(r *rig.Run) bool {
	const rate = 400 << 10 // slow enough to see the middle of a put
	u.link.Trickle(real.ToServer, rate)
	err := r.Until("a large put is half sent", func() bool {
		if !u.isHalfway() {
			return false
		}
		u.link.Freeze(real.ToServer)
		if u.isHalfway() {
			return true
		}
		r.Must(u.link.Pass()) // the put ended before the link froze
		u.link.Trickle(real.ToServer, rate)
		return false
	})
	if err != nil {
		r.Note("", "no client was stopped after all: %v", err)
	}
	return err == nil
}
