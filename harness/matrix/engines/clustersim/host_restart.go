package clustersim

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/memdisk"
	"zeyrho/steps/04-journal/journal"
	"zeyrho/steps/05-replication/origin"
	"zeyrho/steps/06-catchup/snapshot"
)

// restart starts a process on h, unless one is running.
func (w *world) restart(h *host) {
	switch {
	case h.process != nil || h.gone:
	case h.withheld:
		w.after(50*time.Millisecond, func() { w.restart(h) })
	default:
		w.count("restarts", 1)
		h.start(false)
	}
}

// opened is called when a process has read its disk.
func (w *world) opened(h *host) {
	if h.process.Log.Found.Torn != nil {
		w.count("torn tails", 1)
	}
	state := h.describeState()
	if w.now > 0 {
		w.tell("%v restarted: %s", h.id, state)
	}
	if h.downEvent > 0 {
		w.events[h.downEvent].Until = int64(w.now)
		h.downEvent = 0
	}
	w.event(history.Event{Kind: history.Start, Node: h.id.String(), Text: "started: " + state})
	if h.rotten {
		w.fail("refusal", "%v started on a damaged disk without noticing", h.id)
	}
	if h.unfit {
		w.fail("refusal", "%v started on another node's directory, or on a copy that was not restored", h.id)
	}
	w.invariants.opened(h)
	w.place(h)
}

// refused is called when a process could not start on its disk.
func (w *world) refused(h *host, err error) {
	hit := h.disk.Hits() > 0
	h.die(w.afterTrouble(h))
	switch {
	case hit:
		w.count("starts that the disk spoiled", 1)
		w.after(200*time.Millisecond, func() { w.restart(h) })
	case h.rotten && (errors.Is(err, journal.ErrDamaged) || errors.Is(err, snapshot.ErrDamaged)):
		w.count("damage refused", 1)
		w.replaceRefusedDisk(h, err)
	case h.unfit && (errors.Is(err, origin.ErrNotRestored) || strings.Contains(err.Error(), "not to "+h.name)):
		w.count(refusedDirectory, 1)
		w.replaceRefusedDisk(h, err)
	default:
		w.fail("recovery", "%v cannot start from its disk: %v", h.id, err)
	}
}

// replaceRefusedDisk gives an empty disk to a node that has rightly refused its own.
func (w *world) replaceRefusedDisk(h *host, refusal error) {
	text, _, _ := strings.Cut(refusal.Error(), ". ")
	w.tell("%v refuses to start: %s; it gets an empty disk", h.id, text)
	h.disk = w.blank(h)
	w.after(500*time.Millisecond, func() { w.restart(h) })
}

// ended is called when a process ends because its disk has failed.
func (w *world) ended(h *host, err error) {
	if h.disk.Hits() == 0 {
		w.fail("recovery", "%v exited, although its disk is fine: %v", h.id, err)
		return
	}
	w.count("ended by the disk", 1)
	w.tell("%v exits: %v", h.id, err)
	w.event(history.Event{Kind: history.Exit, Node: h.id.String(), Text: err.Error()})
	h.die(w.afterTrouble(h))
	w.after(100*time.Millisecond+time.Duration(h.rng.Int64N(int64(time.Second))), func() { w.restart(h) })
}

// afterTrouble returns the disk that the next process finds after one has ended with an error. If a
// sync of the directory failed, the machine is restarted too: see memdisk.Disk.GaveUpNames.
func (w *world) afterTrouble(h *host) *memdisk.Disk {
	if !h.disk.GaveUpNames() {
		return h.disk.Clone()
	}
	fate := h.disk.Draw(h.rng)
	w.tell("the machine of %v reboots%s", h.id, told(h.disk.Describe(fate)))
	return h.disk.After(fate)
}

// describeState returns the role, the term and the end of the log of a running node.
func (h *host) describeState() string {
	role, log := "follower", "empty log"
	if h.process.Leads {
		role = "leader"
	}
	if last := h.process.Log.Last(); last.Index > 0 {
		log = fmt.Sprintf("log ends at %v", last)
	}
	return fmt.Sprintf("%s, term %v, %s", role, h.process.Term, log)
}
