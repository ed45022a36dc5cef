package clustersim

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/memdisk"
	"zeyrho/harness/util/slicesx"
)

// How a process ends, what is left on its disk, and how the next process starts.

// pendingCrash is a crash that is waiting for a certain disk operation.
type pendingCrash struct {
	fault *Fault
	left  int           // how many more operations it takes; see Fault.Op
	found *memdisk.Disk // the disk just before that operation
	where string        // the operation, in words
}

// injectCrash ends a process, either now or in the middle of its next disk operations.
func (w *world) injectCrash(h *host, f *Fault) {
	running := h.process != nil || h.opening
	losesData := !slices.Contains([]Kind{Kill, NewFlags, setBack, Power, Tear}, f.Kind)
	if !running || h.pendingCrash != nil || losesData && !w.spare(h) {
		return
	}
	if f.Kind == RotEnd && !bytes.Contains(h.disk.Bytes(lastJournalFile(h.disk)), []byte("FRAM")) {
		return // that file has no frame yet
	}
	if f.Op == 0 {
		w.crash(h, h.disk.Clone(), f, "")
		return
	}
	s := &pendingCrash{fault: f, left: max(f.Op, -f.Op)}
	h.pendingCrash = s
	h.during(4*time.Second, func() {
		if h.pendingCrash == s && s.found == nil {
			w.crash(h, h.disk.Clone(), f, "")
		}
	})
}

// approach counts an operation that d is about to carry out. If the crash is due before it, approach
// keeps a copy of d.
func (s *pendingCrash) approach(d *memdisk.Disk, op memdisk.Op) {
	if s == nil || s.found != nil {
		return
	}
	if s.fault.Op > 0 || op.Publishes() {
		s.left--
	}
	if s.left <= 0 {
		s.found, s.where = d.Clone(), ", about to "+op.Words()
	}
}

// spare reports whether the cluster can spare one more disk. No more disks may be lost than an
// acknowledgement allows for, and enough nodes must remain to acknowledge writes. Nor may a disk be
// lost while a leader that was replaced without a fence still believes that it leads.
func (w *world) spare(h *host) bool {
	if w.breached { // the invariants no longer know what each disk holds
		return false
	}
	if w.backups != nil && w.backups.restoring { // any copy may be the only one that has a write
		return false
	}
	if w.elects {
		return w.leaving == nil && w.invariants.spares(h)
	}
	lost := slicesx.Count(w.hosts, func(other *host) bool { return other != h && (other.amnesiac || other.gone || other.rotten) })
	gone := slicesx.Count(w.hosts, func(other *host) bool { return other.gone })
	replaced := slicesx.Count(w.hosts, func(other *host) bool { return other.leads && w.invariants.of(other).known < w.invariants.latest })
	fenced := replaced == 0 || w.plan.Operator == atShell
	return fenced && !w.taking && h.foreignLogEnd.Index == 0 && lost+1 < max(w.plan.Acks, 2) && gone < w.plan.Nodes-w.plan.Acks
}

// crashIfDue ends the process if it has reached the operation at which it was due to crash. Nobody has
// seen anything it did after that.
func (h *host) crashIfDue() bool {
	s := h.pendingCrash
	if !s.over() {
		return false
	}
	h.w.crash(h, s.found, s.fault, s.where)
	return true
}

// over reports whether the operation has been reached.
func (s *pendingCrash) over() bool { return s != nil && s.found != nil }

// crash ends a process. found is the disk at that moment.
func (w *world) crash(h *host, found *memdisk.Disk, f *Fault, where string) {
	var event int
	switch f.Kind {
	case Power, PowerAll:
		fate := found.Draw(rand.New(rand.NewPCG(f.Draw, uint64(h.id))))
		event = w.fired(f, h.id.String(), "", "power%s%s", where, told(found.Describe(fate)))
		found = found.After(fate)
	case DiskGone:
		event = w.fired(f, h.id.String(), "", describe.DiskGone)
		h.gone = f.For == 0
		found = w.blank(h)
	case Rot:
		event = w.fired(f, h.id.String(), "", "down, and %s", w.rot(h, found, f))
	case RotEnd:
		event = w.fired(f, h.id.String(), "", "down, and the end of its journal is corrupted")
		name := lastJournalFile(found)
		found.Flip(name, int64(len(found.Bytes(name))-1), 0)
		h.amnesiac, w.invariants.of(h).torn = true, true
	case Tear:
		event = w.fired(f, h.id.String(), "", "down, and a write leaves %d zeros at the end of its journal", f.Size)
		found.Change(lastJournalFile(found), func(b []byte) []byte { return append(b, make([]byte, f.Size)...) })
	case setBack:
		event = w.fired(f, h.id.String(), "", "down, and its clock is set back by %v", h.setClockBack(time.Duration(f.Size)*ms))
	case NewFlags:
		event = w.fired(f, h.id.String(), "", "down, and it comes back with the default flags")
		h.defaultFlags = true
	default:
		event = w.fired(f, h.id.String(), "", "kill%s", where)
	}
	h.die(found)
	if h.downEvent > 0 { // it has crashed again while it was starting
		w.events[h.downEvent].Until = int64(w.now)
	}
	h.downEvent = event
	if !h.gone && f.For > 0 {
		w.after(f.For.time(), func() { w.restart(h) })
	}
}

func lastJournalFile(d *memdisk.Disk) string { return slices.Max(files(d, ".journal")) }

func told(lines []string) string { return strings.Join(append([]string{""}, lines...), "; ") }

// blank puts an empty disk into a host.
func (w *world) blank(h *host) *memdisk.Disk {
	h.amnesiac, h.rotten, h.leads = true, false, false
	h.origin, h.returned, h.unfit, h.misled = nil, false, false, false
	h.wipedUpTo = min(w.invariants.of(h).safe.Index, w.invariants.most)
	h.ledUntilWiped = h.led
	*w.invariants.of(h) = nodeState{}
	if w.elects {
		h.bit = w.bits
		w.bits++
	}
	return memdisk.New()
}

// blackout cuts the power to all nodes at once.
func (w *world) blackout(f *Fault) {
	rng := rand.New(rand.NewPCG(f.Draw, 0))
	for _, h := range w.all {
		if back := rng.Int64N(int64(f.For) + 1); h.process != nil {
			one := *f
			one.For = Span(back) + 1
			w.crash(h, h.disk.Clone(), &one, "")
		}
	}
}

// pause stops a process without its noticing.
func (w *world) pause(h *host, f *Fault) {
	if h.process == nil {
		return
	}
	event := w.fired(f, h.id.String(), "", "pause")
	h.paused++
	life := h.life
	w.lasting(f, func() {
		if h.life != life {
			return
		}
		if h.paused--; h.paused == 0 {
			w.tell("%v resumes", h.id)
			h.resume()
		}
	}, event)
}

// resume delivers everything that was held up during a pause, one thing after another, as a real
// process would learn of it. The clients that it has held up come either first or last.
func (h *host) resume() {
	held := slices.Concat(h.held, h.pausedClients)
	if h.rng.IntN(2) == 0 {
		held = slices.Concat(h.pausedClients, h.held)
	}
	h.held, h.pausedClients = nil, nil
	wait := time.Duration(0)
	for _, do := range held {
		h.during(wait, do)
		wait += time.Duration(h.rng.IntN(300)) * time.Microsecond
	}
	h.during(0, h.wake)
}
