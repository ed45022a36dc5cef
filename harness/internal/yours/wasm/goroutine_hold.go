package wasm

import (
	"fmt"
	"math/rand/v2"
	"time"

	"zeyrho/harness/history"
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
}

// releaseWindow is the time over which the goroutines of a hold are let go, so that their order is drawn too.
const releaseWindow = 3 * time.Millisecond

// startGoroutineHold begins a goroutineHold that lasts for d.
func (n *node) startGoroutineHold(d time.Duration, rng *rand.Rand) {
	w := n.world
	n.goroutineHold = goroutineHold{until: w.now + d, rng: rng, stopsAtPlace: map[string]bool{}}
	n.goroutinesHeldUntil = max(n.goroutinesHeldUntil, n.goroutineHold.until+releaseWindow)
	if w.watch != nil {
		w.watch.SlowUntil(n.id, int64(n.goroutinesHeldUntil))
	}
}

// reachYieldPoint is the simulator's own call: Reach in guest/places.go.txt. It says how long the caller
// must sleep.
func (p *process) reachYieldPoint(a []uint64) errno {
	var held time.Duration
	if n := p.node; n.world.now < n.goroutineHold.until {
		held = time.Duration(float64(n.holdDurationAt(string(p.memoryBytes(a[0], a[1])))) * n.clockSpeed)
	}
	p.put64(a[2], int64(held))
	return success
}

// holdDurationAt returns how long a goroutine stops at a place. Places are drawn in the order in which they are
// reached, and not by their names, which change when the reader adds a line.
func (n *node) holdDurationAt(place string) time.Duration {
	h, w := n.goroutineHold, n.world
	left := h.until - w.now
	stops, known := h.stopsAtPlace[place]
	if !known {
		stops = h.rng.IntN(3) == 0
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
