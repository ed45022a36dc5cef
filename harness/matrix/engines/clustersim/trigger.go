package clustersim

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"zeyrho/harness/rig/history"
	"zeyrho/steps/05-replication/node"
)

// Trigger makes a fault wait for its moment. A time drawn at random almost never falls between a
// vote and its arrival, or between two files of a snapshot. A trigger always does.
type Trigger struct {
	// Event is something that a node does, such as "sends RequestVote (PreVote)", "begins to lead" or "is about
	// to rename snapshot.part". See trigger_events.go.
	Event string `json:"event"`
	Nth   int    `json:"nth,omitempty"`   // the occurrence that counts, at any node, from Fault.At on; 0 means the first
	Delay Span   `json:"delay,omitempty"` // the time between the event and the fault
}

// A fault with a trigger may name its victim by its part in the event.
const (
	self = "self" // the node that does it
	peer = "peer" // the other end of the message
)

// occurrence is one event at one node.
type occurrence struct {
	event      string
	self, peer *host         // peer is nil unless the event is about a message
	message    *node.Message // the message, if it is being sent
}

// armed is a fault that is waiting for its trigger.
type armed struct {
	fault *Fault
	left  int // how many more occurrences it takes
}

// triggered reports whether f waits for an event.
func (f Fault) triggered() bool { return f.When != Trigger{} }

// schedule injects a fault whose time has come, or lets it wait for its trigger.
func (w *world) schedule(f *Fault) {
	if !f.triggered() {
		w.inject(f)
		return
	}
	w.armed[f.When.Event] = append(w.armed[f.When.Event], &armed{fault: f, left: max(f.When.Nth, 1)})
}

// watching reports whether events matter now. Naming them takes time, so most runs do not.
func (w *world) watching() bool { return w.rush && w.occurred != nil }

// observe fires the triggers that have been waiting for o. It reports whether a fault has taken o's
// message out of the network.
func (w *world) observe(o occurrence) (taken bool) {
	if !w.watching() {
		return false
	}
	w.occurred[o.event] = true
	for _, a := range w.armed[o.event] {
		if a.left--; a.left != 0 {
			continue
		}
		w.fire(*a.fault, o)
		taken = taken || a.fault.Kind == Drop || a.fault.Kind == Hold
	}
	return taken
}

// fire aims f at the nodes of o and lets it strike. A node is in the middle of its work when an
// event occurs, so most faults wait for that instant to pass. Only those that act on the message or
// through the disk can strike inside it.
func (w *world) fire(f Fault, o occurrence) {
	f.Node, f.To = o.resolve(f.Node), o.resolve(f.To)
	switch {
	case slices.Contains(onMessage, f.Kind):
		w.strike(&f, o, func() { w.divert(*o.message, &f) })
	case strings.HasPrefix(o.event, aboutTo) && f.When.Delay == 0 && slices.Contains(throughDisk, f.Kind):
		f.Op = cmp.Or(f.Op, 1)
		w.strike(&f, o, func() { w.inject(&f) })
	default:
		w.after(f.When.Delay.time(), func() { w.strike(&f, o, func() { w.inject(&f) }) })
	}
}

// strike calls inject and records what set it off, unless it found nothing to do.
func (w *world) strike(f *Fault, o occurrence, inject func()) {
	victim := w.pick(f.Node, f.Draw)
	wasDoomed := victim != nil && victim.pendingCrash != nil
	lines := len(w.narrative)
	inject()
	doomed := victim != nil && victim.pendingCrash != nil
	if len(w.narrative) == lines && doomed == wasDoomed {
		return
	}

	text := o.words(f.When.Delay)
	w.count(triggers, 1)
	w.count(atTrigger(f.Kind), 1)
	w.narrative = slices.Insert(w.narrative, lines, line{w.now, w.name + o.self.name + " " + text})
	w.event(history.Event{Kind: history.Note, Node: o.self.name, Text: text})
}

// triggers is the name under which a run counts the triggers that have fired.
const triggers = "triggers"

// atTrigger returns the name under which it counts those that have set off one kind of fault.
func atTrigger(k Kind) string { return string(k) + " at a trigger" }

// resolve turns self and peer into names that world.pick knows.
func (o occurrence) resolve(name string) string {
	h := map[string]*host{self: o.self, peer: o.peer}[name]
	switch {
	case h == nil:
		return name
	case h == h.w.plane:
		return controller
	}
	return h.name
}

// words describes o, without its subject, as the cause of the next line of a narrative.
func (o occurrence) words(delay Span) string {
	text := o.event
	switch {
	case o.message != nil:
		text += " to " + o.peer.name
	case o.peer != nil:
		text += " from " + o.peer.name
	}
	if delay > 0 {
		return fmt.Sprintf("%s, and %v later:", text, delay)
	}
	return text + ", and at that moment:"
}

// divert loses a message, holds it back, or keeps a copy for later.
func (w *world) divert(m node.Message, f *Fault) {
	from, to := m.From.String(), m.To.String()
	switch f.Kind {
	case Drop:
		w.fired(f, from, to, "that message is lost")
		return
	case Hold:
		w.fired(f, from, to, "that message is held back for %v", f.For)
	case Repeat:
		w.fired(f, from, to, "that message will arrive again in %v", f.For)
	}
	w.carry(m, f.For.time(), w.sent(m))
}

// untriggered explains why a run proves nothing if its plan has triggers and none has fired.
// Otherwise it returns "".
func (w *world) untriggered() string {
	if w.occurred == nil || w.coverage[triggers] > 0 {
		return ""
	}
	events := slices.Sorted(maps.Keys(w.occurred))
	return "no trigger has fired; choose among the events that occurred: " + strings.Join(events, "; ")
}
