package clustersim

import (
	"fmt"

	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/steps/05-replication/node"
)

// inject injects a fault, unless there is no node for it to hit.
func (w *world) inject(f *Fault) {
	h := w.pick(f.Node, f.Draw)
	if w.healed || f.Node != "" && (h == nil || h.gone) {
		return
	}
	switch f.Kind {
	case Kill, NewFlags, setBack, Power, DiskGone, Rot, RotEnd, Tear:
		w.injectCrash(h, f)
	case FirstWrite:
		w.loseAfterFirstWrite(f)
	case PowerAll:
		w.blackout(f)
	case Pause:
		w.pause(h, f)
	case Stranger, Forced:
		w.injectForeignDisk(h, f)
	case DiskError, DiskFull, ShortWrite, FailedSync:
		w.injectDiskFault(h, f)
	case Promote:
		w.promote(h)
	case Appoint:
		w.promote(w.best(h))
	case Takeover:
		w.takeover()
	case Join:
		w.join(h, f)
	case Leave:
		w.leave(h, f)
	case Move:
		w.move(h, f)
	case HandOver, Campaign, Meddle, Retire:
		w.askNode(h, f)
	case fenceNode:
		w.fenceNode(h)
	case promoteLongest:
		w.promoteLongest(shell{hidden: h, forces: f.Size > 0, delay: f.For.time()})
	case wipe:
		w.wipe(h, f)
	case addMember, removeMember:
		w.askForChange(h, f)
	case forceNew:
		w.forceNew()
	case backUp:
		w.backUp(h, f)
	case startEmpty, startOriginal, startCopy:
		w.swapDirectory(h, f)
	case restoreAll:
		w.restoreCluster(f)
	case Cut, Split, Bridge, Deaf, Mute, Flap, SlowLink:
		w.injectLinkFault(h, f)
	case SlowDisk, Drift, Freeze:
		w.injectSlowdown(h, f)
	default:
		w.injectMessageFault(f)
	}
}

// pick finds a host by its name or its current role. It returns nil if there is none.
func (w *world) pick(name string, draw uint64) *host {
	if name == controller {
		return w.plane
	}
	first := w.leader()
	var found *host
	n := uint64(0)
	for _, h := range w.hosts {
		switch {
		case h.id.String() == name || name == leader && h == first:
			return h
		case h == first || h.process == nil:
		case name == follower:
			if n++; draw%n == 0 {
				found = h
			}
		case name == laggard:
			if found == nil || last(h).Before(last(found)) {
				found = h
			}
		}
	}
	return found
}

func last(h *host) node.Position { return h.process.Log.Last() }

// leader returns the host with the latest epoch among those that believe they lead, or nil if none
// does.
func (w *world) leader() (found *host) {
	var latest node.Term
	for _, h := range w.running() {
		if e := h.process.Term; h.process.Leads && e > latest {
			latest, found = e, h
		}
	}
	return found
}

// fired records that a fault has happened. Both who and to may be empty.
func (w *world) fired(f *Fault, who, to, format string, args ...any) (event int) {
	w.count(string(f.Kind), 1)
	text := fmt.Sprintf(format, args...)
	w.tell("%s", sentence(who, to, describe.Fault(text)))
	return w.event(history.Event{Kind: history.Fault, Node: who, To: to, Text: text})
}

func sentence(who, to, text string) string {
	switch {
	case who == "":
		return text
	case to == "":
		return who + ": " + text
	}
	return fmt.Sprintf("%s to %s: %s", who, to, text)
}

// lasting calls undo when the fault's time is up or everything is healed, and records the end in
// events. A fault that lasts forGood is never undone.
func (w *world) lasting(f *Fault, undo func(), events ...int) {
	over := false
	once := func() {
		if over {
			return
		}
		over = true
		undo()
		for _, e := range events {
			w.events[e].Until = int64(w.now)
		}
	}
	if f.For == forGood {
		return
	}
	w.undo = append(w.undo, once)
	if f.For > 0 {
		w.after(f.For.time(), once)
	}
}

// undoFaults undoes everything that can be undone.
func (w *world) undoFaults() {
	for _, undo := range w.undo {
		undo()
	}
	for _, h := range w.all {
		h.disk.Faults, h.pendingCrash = nil, nil
		if !h.absent {
			w.restart(h)
		}
	}
	if w.backups != nil {
		w.emptyOutsiders()
	}
	if w.plan.Operator != AtLast {
		w.after(attention, w.attend)
	}
}

// injectSlowdown makes a host's disk or clock worse for a while.
func (w *world) injectSlowdown(h *host, f *Fault) {
	var what *int
	size := f.Size
	switch f.Kind {
	case SlowDisk:
		what = &h.slow
	case Drift:
		what = &h.drift
	case Freeze:
		what, size = &h.frozen, 1
	}
	*what += size
	h.tick()
	event := w.fired(f, h.id.String(), "", "%s%s", f.Kind, f.strength())
	w.lasting(f, func() { *what -= size; h.tick() }, event)
}

// strength describes the size of a fault in words.
func (f *Fault) strength() string {
	switch f.Kind {
	case Freeze, Cut, Split, Bridge, Deaf, Mute, Flap:
		return ""
	case SlowDisk, SlowLink:
		return fmt.Sprintf(", %d times as long", f.Size)
	case Drift:
		return fmt.Sprintf(", by %+.1f %%", float64(f.Size)/10_000)
	}
	return fmt.Sprintf(", %d in a thousand", f.Size)
}

// tick sets a host's clock to the rate that the current faults call for.
func (h *host) tick() {
	rate := right + int64(h.drift)
	if h.frozen > 0 {
		rate = 0
	}
	if rate == h.clock.rate {
		return
	}
	h.clock.set(rate, h.w.now)
	h.timer = 0
	h.wake()
}
