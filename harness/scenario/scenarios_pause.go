package scenario

import (
	"fmt"
	"sync/atomic"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/real"
)

func clientPaused() Scenario {
	s := clientPausedCase()
	checkers := s.Cells[0].Checkers
	s.Cells = append([]Cell{
		{
			Column: "02", World: Real, Expect: Fails, FixedBy: "03", Checker: "gap", Run: pauseHolder, Flags: largeFileFlags, Checkers: checkers,
			Why: "A process that is paused, not killed, keeps the lock: nobody else can write until it resumes.",
		},
	}, forColumns([]string{"03", "04"}, Cell{World: Real, Expect: Pass, Run: s.Cells[0].Run, Checkers: checkers})...)
	return s
}

// pause returns how long a client stays paused.
func (r *Run) pause() time.Duration {
	if r.runner.size == Full {
		return 5 * time.Second
	}
	return 1500 * time.Millisecond
}

// pauseHolder stops a process of step 02 while it holds the lock: once for a long time, and several
// times for about as long as an impatient process might wait.
func pauseHolder(r *Run) {
	each := r.scaled(40)
	body := func(w *worker) {
		w.pad = 32 << 10 // so that a holder spends most of its time writing
		mixedOps(each, keys(4))(w)
	}
	var faults []Fault
	for i, at := range r.faultPoints(5, 4*each) {
		d := 200 * time.Millisecond
		if i == 0 {
			d = r.pause()
		}
		faults = append(faults, Fault{At: at, Text: fmt.Sprintf("a client is stopped for %v while it holds the lock", d), Do: func() {
			w := r.catchHolder()
			r.expect("paused", true, "client %d held the lock while it was paused", w.n)
			r.pauseFor(w, d)
		}})
	}
	r.load("faults", 4, body, faults...)
	r.checkLiveness(4)
}

// pauseFor leaves a stopped client alone for d, then resumes it. The wait itself is the fault, so
// it is measured by the clock.
func (r *Run) pauseFor(w *worker, d time.Duration) {
	r.sleep(d)
	if p := w.current(); p != nil {
		r.must(p.Continue())
	}
}

// pauseAsker stops a client in the middle of a request, when it has sent half of a large value.
func pauseAsker(r *Run) {
	warning := make(chan *worker, 1)
	var paused atomic.Bool
	r.load("faults", 5, func(w *worker) {
		select {
		case warning <- w: // the first worker to get here will be stopped
			for !paused.Load() && r.ctx.Err() == nil { // large values: the stop will cut one of them in two
				w.put("large", check.MakeValue(w.n, w.valuesMade, 256<<10), nil)
				w.valuesMade++
			}
		default:
			mixedOps(r.scaled(30), keys(4))(w) // keeps going for as long as the first worker is paused
		}
	}, Fault{At: 20, Text: fmt.Sprintf("a client is stopped for %v in the middle of a large put", r.pause()), Do: func() {
		defer paused.Store(true)
		w := <-warning
		link := r.stopMidRequest(w)
		r.pauseFor(w, r.pause())
		r.must(link.Pass())
	}})
	r.checkLiveness(4)
}

// stopMidRequest stops a worker's process when half of a request has gone out. The system's buffers
// may hold the other half and would deliver it while the client is paused, so the link is frozen,
// too. Call Pass on the returned link to thaw it.
func (r *Run) stopMidRequest(w *worker) *real.Proxy {
	p := r.theServer().proxy(w.n)
	p.Trickle(real.ToServer, 400<<10) // so that a large put takes longer than what follows
	r.sleep(300 * time.Millisecond)
	c := w.current()
	if c == nil {
		r.must(fmt.Errorf("client %d has no process", w.n))
	}
	p.Freeze(real.ToServer)
	r.must(c.Stop())
	r.expect("paused", true, "client %d is paused in the middle of a large put", w.n)
	return p
}
