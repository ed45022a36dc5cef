package rig

import (
	"fmt"
	"os"
	"runtime"
	"slices"
	"time"

	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/admission"
	"zeyrho/harness/util/poll"
)

// The watcher's pulse, how late a pulse must be to count as a hold-up, and how often it looks at the programs.
const pulse, latePulse, window = 10 * time.Millisecond, 100 * time.Millisecond, 250 * time.Millisecond

// watchStarvation records the times when the harness, or a program that it started, was ready to run but got
// no processor.
func (r *Run) watchStarvation() (stop func()) {
	over, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		ticker := time.NewTicker(pulse)
		defer ticker.Stop()
		before := map[*real.Process]real.Turns{}
		var felt time.Duration // the part of this window in which no pulse was missed
		for last, looked, isLast := time.Now(), time.Now(), false; !isLast; last = time.Now() {
			select {
			case <-over:
				isLast = true // the hold-up that has ended the run must not get lost
			case <-ticker.C:
			}
			felt += pulse
			if d := time.Since(last); d > latePulse {
				r.Rec.Event(history.Event{Kind: history.HeldUp, Text: "the harness did not run", Value: d.Seconds()})
			}
			// A timer jumps the run queue in which messages wait, so join that queue. The store may have
			// filled it, so this wait only costs pulses, and starved decides whose load it is.
			runtime.Gosched()
			if time.Since(looked) <= window && !isLast {
				continue
			}

			stores := r.turnsSince(before)
			d := time.Since(looked)                          // on a starved machine, taking that look may have taken most of it
			stores[0].Waited = max(stores[0].Waited, d-felt) // the harness counts too: it carries every message
			if slices.ContainsFunc(stores, func(turns real.Turns) bool { return starved(turns, d) }) {
				r.Rec.Event(history.Event{Kind: history.HeldUp, Node: "a program", Text: "did not run", Value: d.Seconds()})
			}
			looked, felt = looked.Add(d), 0
			r.lastLook.Store(r.Rec.Now() - int64(time.Since(looked)))
		}
	}()
	return func() {
		close(over)
		<-ended
	}
}

// WasHeldUp reports whether a hold-up explains the wait from since to until. It may take a moment.
func (c *Control) WasHeldUp(since, until time.Time) bool {
	to := time.Duration(c.Rec.Now()) - time.Since(until)
	hasLooked := poll.Until(c.Ctx, OpTimeout, func() bool { return time.Duration(c.lastLook.Load()) >= to })
	if !hasLooked && c.Ctx.Err() == nil {
		return true // the watcher itself is held up
	}
	h := c.Rec.History()
	return wait{from: to - until.Sub(since), to: to, hasPlayedPeers: true}.explainedBy(&h, false) > 0
}

// turnsSince returns, for each store, how long its programs have run in all, and the longest that any of them has
// waited. The tracked programs are the first store. Any other program is a store of its own. before holds each
// program's running totals, which turnsSince updates.
func (r *Run) turnsSince(before map[*real.Process]real.Turns) []real.Turns {
	since := func(programs ...*real.Process) (all real.Turns) {
		for _, p := range programs {
			if !p.Ended() {
				now := p.Turns()
				all.Ran += now.Ran - before[p].Ran
				all.Waited = max(all.Waited, now.Waited-before[p].Waited)
				before[p] = now
			}
		}
		return all
	}

	r.mu.Lock()
	tracked, started := slices.Clone(r.processes), slices.Clone(r.storeProcesses)
	r.mu.Unlock()
	stores := []real.Turns{since(tracked...)}
	for _, p := range started {
		if !p.Ended() && !slices.Contains(tracked, p) {
			stores = append(stores, since(p))
		}
	}
	return stores
}

// starved reports whether other work on the machine kept a program waiting for half of the time d.
// It blames other work only if the run's own programs used less than half of the processors.
func starved(turns real.Turns, d time.Duration) bool {
	return (turns.Waited > d/2 || overloaded()) && turns.Ran < d*time.Duration(runtime.NumCPU())/2
}

// overloaded reports whether a Mac's load average is above four for each processor. That must stand in
// for the time that a program has waited, which only Linux tells.
func overloaded() bool { return runtime.GOOS == "darwin" && admission.RunQueue() > 4 }

// recordOwnLoad notes if the store itself has held up a run that took so long. Its programs must have ended.
func (r *Run) recordOwnLoad(took time.Duration) {
	share := processorTime(r.storeProcesses).Seconds() / took.Seconds() / float64(usableProcessors())
	h := r.Rec.History()
	if isHeldUpByStore(&h, share) {
		text := fmt.Sprintf("used %.0f%% of this machine's CPU time", 100*min(share, 1))
		r.Rec.Event(history.Event{Kind: history.HeldUp, Node: "the store", Code: cause.OwnLoad, Text: text})
	}
}

// isHeldUpByStore reports whether a run was held up, while the store had too large a share of all processor time
// for other work to be the cause.
func isHeldUpByStore(h *history.History, share float64) bool {
	const most = 2.0 / 3
	harness, programs := heldUp(h, always)
	return share > most && max(harness, programs) > minHoldUp
}

// usableProcessors returns the number of processors, or a container's limit, which Go's default follows.
func usableProcessors() int {
	if os.Getenv("GOMAXPROCS") != "" {
		return runtime.NumCPU()
	}
	return runtime.GOMAXPROCS(0)
}

// processorTime waits for processes to end, and returns how long they have run.
func processorTime(processes []*real.Process) (total time.Duration) {
	for _, p := range processes {
		if state := p.State(); state != nil {
			total += state.UserTime() + state.SystemTime()
		}
	}
	return total
}
