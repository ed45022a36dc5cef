package wasmsim

import (
	"fmt"
	"math/rand/v2"
	"time"

	"zeyrho/harness/rig/history"
)

// In WebAssembly, a goroutine runs until it waits. So the simulator makes goroutines wait: at locks, at
// channels and at their start (instrument.go), for as long as a fault of the kind holdGoroutines lasts.

// GoroutineHeldUpCode is the code of the event that says where a goroutine was held up.
const GoroutineHeldUpCode = "goroutine-held-up"

// goroutineHold is a time in which a node's goroutines stop at some places. The others run on, and get ahead.
type goroutineHold struct {
	until        time.Duration
	rng          *rand.Rand
	stopsAtPlace map[string]bool // for each place that has been reached, whether goroutines stop there
	betweenLocks bool            // if set, exactly those goroutines stop that have held a lock and take one again
}

// releaseWindow is the time over which the goroutines of a hold are let go, so that their order is drawn too.
const releaseWindow = 3 * time.Millisecond

// startGoroutineHold begins a goroutineHold that lasts for d, or until the faults end.
func (n *node) startGoroutineHold(d time.Duration, rng *rand.Rand) {
	n.goroutineHold = goroutineHold{until: min(n.simulation.now+d, faultPhaseDuration), rng: rng, stopsAtPlace: map[string]bool{}}
	n.noteGoroutinesHeld(n.goroutineHold.until)
}

// noteGoroutinesHeld notes that some goroutines of n may not run before until. Rules that count on time allow
// for that.
func (n *node) noteGoroutinesHeld(until time.Duration) {
	n.goroutinesHeldUntil = max(n.goroutinesHeldUntil, until+releaseWindow)
	if w := n.simulation; w.watch != nil {
		w.watch.SlowUntil(n.id, int64(n.goroutinesHeldUntil))
	}
}

// deposeBetweenLocks cuts a leader off for about one election. Goroutines that lock again wait until it has
// heard from its successor, so the role and the term that they have read are then out of date.
func (n *node) deposeBetweenLocks(rng *rand.Rand) {
	const timeToHear = 60 * time.Millisecond // longer than the time between two heartbeats
	w := n.simulation
	d := randomBetween(rng, 750*time.Millisecond, 950*time.Millisecond)
	for _, other := range w.otherNodes(n) {
		w.cutLink(n, other, d)
		w.delayLink(other, n, d) // a lost message would keep its successor waiting
	}
	if !w.job.NoGoroutineHolds {
		n.startGoroutineHold(d+timeToHear, rng)
		n.goroutineHold.betweenLocks = true
	}
}

// reachYieldPoint is the simulator's own call: Reach in guest/places.go.txt. It says how long the caller
// must sleep.
func (p *process) reachYieldPoint(a []uint64) errno {
	var held time.Duration
	if n := p.node; n.simulation.now < n.goroutineHold.until {
		place, locksAgain := string(p.memoryBytes(a[0], a[1])), uint32(a[2]) != 0
		held = time.Duration(float64(n.holdDurationAt(place, locksAgain)) * n.clockSpeed)
	}
	p.put64(a[3], int64(held))
	return success
}

// holdDurationAt returns how long a goroutine stops at a place. Places are drawn in the order in which they are
// reached, and not by their names, which change when the reader adds a line.
func (n *node) holdDurationAt(place string, locksAgain bool) time.Duration {
	h, w := n.goroutineHold, n.simulation
	if h.betweenLocks && !locksAgain {
		return 0
	}
	left := h.until - w.now
	stops, known := h.stopsAtPlace[place]
	if !known {
		stops = h.betweenLocks || h.rng.IntN(3) == 0
		h.stopsAtPlace[place] = stops
	}
	if !stops {
		return 0
	}
	if !known {
		text := fmt.Sprintf("held up for %v at %s", (left + releaseWindow).Round(time.Millisecond), place)
		w.rec.Event(history.Event{Kind: history.Fault, Node: n.name, Until: int64(h.until), Text: text, Code: GoroutineHeldUpCode})
	}
	return left + randomBetween(h.rng, 0, releaseWindow)
}
