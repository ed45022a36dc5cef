package sharding

import (
	"context"
	"maps"
	"sync/atomic"
)

// moment is a point on a message's way through the relay.
type moment struct {
	do    string // the message's name
	after bool   // the group has taken the message, and its answer is on the way back
}

func (at moment) String() string {
	if at.after {
		return "after the " + at.do
	}
	return "before the " + at.do
}

// everyMoment lists the six moments of a move.
var everyMoment = []moment{{freeze, false}, {freeze, true}, {install, false}, {install, true}, {drop, false}, {drop, true}}

// relayFate is what the relay does with a message at a moment.
type relayFate string

const (
	pass        relayFate = "delivered"
	delay       relayFate = "delayed"                // it goes on a little later
	duplicate   relayFate = "repeated"               // it goes on, and a copy arrives much later
	lose        relayFate = "lost"                   // the sender's connection breaks
	strand      relayFate = "lost, with a late copy" // the sender's connection breaks, and a copy arrives much later
	sayUnknown  relayFate = "answered with 500"      // as by a leader that was deposed
	sayNoLeader relayFate = "answered with 503"      // which is true only before the message arrives
)

// isPossibleAt reports whether a right network and a right group can cause f at a moment.
func (f relayFate) isPossibleAt(at moment) bool { return f != sayNoLeader || !at.after }

func (f relayFate) goesOn() bool { return f == pass || f == delay || f == duplicate }

// trap waits for one moment of one topic, such as a shard's move, and springs once.
type trap struct {
	sprung atomic.Bool
	fate   chan relayFate // the message waits for this
}

// place is where a trap is set.
type place struct {
	topic string
	at    moment
}

// setTrap holds the next message of a topic that comes to a moment, until the trap is sent a fate.
func (r *relay) setTrap(topic string, at moment) *trap {
	r.mu.Lock()
	defer r.mu.Unlock()
	t := &trap{fate: make(chan relayFate, 1)}
	r.traps[place{topic, at}] = t
	return t
}

func (r *relay) removeTraps(topic string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.traps, func(p place, _ *trap) bool { return p.topic == topic })
}

// fateAt returns what happens to a message at a place. If a trap is set there, it waits for the script's decision.
func (r *relay) fateAt(p place) relayFate {
	r.mu.Lock()
	t := r.traps[p]
	r.mu.Unlock()
	if t == nil || t.sprung.Swap(true) {
		return pass
	}
	select {
	case f := <-t.fate:
		return f
	case <-r.Context().Done():
		return lose
	}
}

// silence keeps one mover waiting for a step, at whichever of the group's nodes it tries. That lasts several
// of its timeouts. Other movers get through, because only one request is held at a time.
type silence struct {
	step    step
	holding atomic.Bool
	over    chan struct{}
}

// keepSilent holds a request if a silence is meant for it. It reports whether the mover has given up meanwhile.
func (r *relay) keepSilent(request context.Context, st step) (gaveUp bool) {
	s := r.silence.Load()
	if s == nil || s.step != st || s.holding.Swap(true) {
		return false
	}
	defer s.holding.Store(false)
	select {
	case <-s.over:
		return false
	case <-request.Done():
		return true
	}
}
