package sim

import (
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/simdisk"
	"zeyrho/steps/05-replication/node"
)

// guard watches the nodes from inside, after everything that happens to one. It
// knows every entry that was ever safe on a disk.
//
// What it looks at are the promises of the protocol, of which no client ever
// hears. Many of them break long before a client is told something wrong.
type guard struct {
	w        *world
	log      []slot                 // by index; 0 is unused
	seen     []seen                 // by node
	most     uint64                 // that was ever committed
	latest   node.Epoch             // that anybody ever entered
	marks    map[node.Epoch]uint64  // where each begins
	reigns   map[node.Epoch]bool    // that somebody has led; only if the nodes elect
	disks    map[uint64]int         // the place of every disk among the bits of entry.disks, by its number
	leading  node.Epoch             // the latest that somebody has led; only if the nodes elect
	promised map[int]node.Epoch     // the latest that each disk knows of, by its place
	moments  map[node.Position]hash // what was held there by a node that began a snapshot
}

// slot is what the guard knows of an index.
type slot struct {
	entries   []entry    // several, if another leader had something else there
	committed node.Epoch // the epoch of the entry that was committed here last
	reign     node.Epoch // and that of the leader who said so
}

// entry is an entry that is, or was, safe on some disk.
type entry struct {
	epoch  node.Epoch
	before node.Epoch // of the entry before it
	chain  hash       // of this entry and all before it
	disks  uint64     // a bit for each that has it, or had: see host.bit
	who    members    // as the log up to there says
}

// seen is what the guard has seen of a node.
type seen struct {
	epoch     node.Epoch    // the latest that it has told anybody
	known     node.Epoch    // the latest that is on its disk
	safe      node.Position // all up to there is on its disk
	committed uint64
	applied   uint64
	heard     node.Epoch    // the latest of which this process was told anything
	owes      uint64        // what was committed then
	paid      bool          // it has applied that
	told      uint64        // where the log of that leader ended, as it was told since
	first     time.Duration // when it was first told, by its own clock
	lately    time.Duration // when it was last, by its own clock
	floor     uint64        // applied must not fall below, in this reign
	reign     node.Epoch
	entered   uint64     // what was committed when this reign began
	changed   bool       // it has begun in this turn
	leads     node.Epoch // 0: none
	cutting   bool       // the process has ended in a turn in which it cut its log
	back      uint64     // to there
	torn      bool       // the end of its log has rotted
}

func newGuard(w *world) *guard {
	return &guard{w: w, log: make([]slot, 1), marks: map[node.Epoch]uint64{}, reigns: map[node.Epoch]bool{}, disks: map[uint64]int{}, promised: map[int]node.Epoch{}, moments: map[node.Position]hash{}, seen: make([]seen, w.plan.Nodes+w.plan.Learners+1)}
}

func (g *guard) of(h *host) *seen { return &g.seen[h.id-1] }

// slot returns the slot of an index.
func (g *guard) slot(index uint64) *slot {
	for uint64(len(g.log)) <= index {
		g.log = append(g.log, slot{})
	}
	return &g.log[index]
}

// find returns the entry of an epoch, or nil.
func (s *slot) find(e node.Epoch) *entry {
	for i := range s.entries {
		if s.entries[i].epoch == e {
			return &s.entries[i]
		}
	}
	return nil
}

// opened is called when a process has read its disk.
func (g *guard) opened(h *host) {
	if g.stranger(h) {
		return
	}
	s, r := g.of(h), h.process
	e, leads := r.Epoch, r.Leads
	if e < s.epoch {
		g.w.fail("epoch", "%v was started again, and knows of no later epoch than %v; before, it has told others of %v", h.id, e, s.epoch)
		return
	}
	switch last := r.Log.Last(); {
	case g.holds(h, s.safe):
	case s.torn:
		s.safe = g.common(h)
	case s.cutting && last.Index >= s.back:
		if e != s.reign {
			s.floor = 0
		}
		g.cut(h)
	default:
		g.w.fail("persistence", "%v was started again, and its log ends at %v; %v had been safe on its disk", h.id, last, s.safe)
		return
	}
	if at := r.Log.At(r.Applied); r.Applied > 0 && g.moments[at] != digest(r.Machine) {
		g.w.fail("a snapshot is of one moment", "%v was started again from a snapshot of %v, which is not what a node held there", h.id, at)
		return
	}
	h.leads = leads
	*s = seen{epoch: s.epoch, reign: e, entered: r.Committed, changed: true}
	if leads {
		s.leads = e
	}
	g.safe(h)
	s.known = e
	g.progress(h)
}

// works is called when a node begins long work, which may be to write a snapshot.
func (g *guard) works(h *host) {
	if r := h.process; r.Applied > 0 && !g.stranger(h) {
		g.moments[r.Log.At(r.Applied)] = digest(r.Machine)
	}
}

// holds says whether the log of a node has a position.
func (g *guard) holds(h *host, p node.Position) bool {
	log := h.process.Log
	if p.Index+1 < log.First() {
		return true // it was cut off at the front, which is for those who have it elsewhere
	}
	return log.Has(p)
}

// interrupted is called when a process ends in the middle of the first half of a
// turn. If it was about to cut its log, or has, what was safe need not be there when
// it is started again.
func (g *guard) interrupted(h *host) {
	if s := g.of(h); !g.stranger(h) && !g.holds(h, s.safe) {
		s.cutting, s.back = true, g.common(h).Index
	}
}

// common returns the last position up to which the log of a node is what was safe
// on its disk.
func (g *guard) common(h *host) node.Position {
	log := h.process.Log
	for index := min(g.of(h).safe.Index, log.Synced()); ; index-- {
		at := log.At(index)
		if index == 0 || g.slot(index).find(at.Epoch) != nil {
			return at
		}
	}
}

// handled is called after the first half of a turn.
func (g *guard) handled(h *host) {
	if g.stranger(h) {
		return
	}
	s := g.of(h)
	switch e, leads := h.process.Epoch, h.process.Leads; {
	case e < s.reign:
		g.w.fail("epoch", "%v went back from epoch %v to %v", h.id, s.reign, e)
	case leads && e.Leader() != h.id:
		g.w.fail("one leader an epoch", "%v believes that it leads epoch %v", h.id, e)
	case e != s.reign:
		s.reign, s.floor, s.entered, s.changed = e, 0, max(s.committed, h.process.Committed), true
		g.latest = max(g.latest, e)
	}
	g.cut(h)
	g.leads(h)
}

// cut looks whether the node has removed what was safe.
func (g *guard) cut(h *host) {
	s := g.of(h)
	if g.holds(h, s.safe) {
		return
	}
	from := s.safe
	s.safe = g.common(h)
	g.w.count("tails cut", 1)
	if s.applied > s.safe.Index {
		g.w.count("applied tails cut", 1)
	}
	g.w.tell("%v cuts its log, which was safe up to %v, back to %v", h.id, from, s.safe)
	if s.floor > s.safe.Index {
		g.w.fail("applied never falls", "%v had applied %d in epoch %v, and cuts its log back to %v in the same epoch", h.id, s.floor, s.reign, s.safe)
	}
	for i := s.safe.Index + 1; g.w.strict() && i <= from.Index; i++ {
		if g.slot(i).committed == from.Epoch {
			g.w.fail("committed entries stay", "%v cuts its log back to %v, although entry %d@%v was committed", h.id, s.safe, i, from.Epoch)
			return
		}
	}
	s.committed, s.applied = min(s.committed, s.safe.Index), min(s.applied, s.safe.Index)
}

// synced is called when a turn has ended, before anybody hears of it.
func (g *guard) synced(h *host, out node.Outbox) {
	if g.stranger(h) {
		return
	}
	s := g.of(h)
	if len(out.Messages)+len(out.Replies) > 0 {
		if dirty := unsynced(h.disk); dirty != "" {
			g.w.fail("persist before you speak", "%v speaks, and %s is not synced: %s", h.id, dirty, g.words(out))
			return
		}
	}
	if saved := h.process.saved; saved != nil {
		if at, _ := saved(); at.Index+1 < h.process.Log.First() {
			g.w.fail("a snapshot has what the log lacks", "the log of %v begins with %d, and its snapshot ends at %v", h.id, h.process.Log.First(), at)
		}
	}
	g.disks[h.process.Disk] = h.bit
	g.safe(h)
	if m := h.process.members; m != nil && last(h) == s.safe && len(g.who(h)) > 0 && !slices.Equal(m(), g.who(h)) {
		g.w.fail("members are in the log", "%v takes %v for the members; its log, up to %v, says %v", h.id, m(), s.safe, g.who(h))
	}
	s.known, h.leads = h.process.Epoch, h.process.Leads
	g.promised[h.bit] = s.known
	g.progress(h)
	for i := range out.Messages {
		g.told(h, s, &out.Messages[i])
	}
}

// unsynced returns a file that matters, and is not safe on the disk; "" if there
// is none.
func unsynced(d *simdisk.Disk) string {
	for _, name := range d.Unsynced() {
		if name == "epoch" || strings.HasSuffix(name, ".journal") {
			return name
		}
	}
	return ""
}

func (g *guard) words(out node.Outbox) string {
	if len(out.Messages) > 0 {
		return script.Message(out.Messages[0].Body)
	}
	return fmt.Sprintf("%d replies", len(out.Replies))
}

// safe looks at all entries that are safe on the disk of the node since the last
// time. Two logs that have the same position are the same up to there; and it
// was the leader of its epoch who had an entry first.
func (g *guard) safe(h *host) {
	s, log := g.of(h), h.process.Log
	to := log.Synced()
	if s.safe.Index >= to {
		return
	}
	from := s.safe.Index + 1
	for ; from < log.First(); from++ { // a snapshot stands for these
		s.safe = log.At(from)
		g.keeps(h, g.slot(from).find(s.safe.Epoch))
	}
	entries, err := log.From(from, 1<<30)
	if err != nil {
		g.w.fail("recovery", "%v cannot read its log: %v", h.id, err)
	}
	for i := range entries {
		if !g.entry(h, s, &entries[i]) {
			return
		}
	}
}

func (g *guard) entry(h *host, s *seen, e *node.Entry) bool {
	slot := g.slot(e.Index)
	known, chain, who := g.follow(e, s.safe.Epoch)
	switch {
	case known == nil && e.Epoch.Leader() != h.id:
		g.w.fail("log matching", "%v has entry %v on its disk, and %v, which leads that epoch, never had", h.id, e.Position, e.Epoch.Leader())
		return false
	case known == nil:
		slot.entries = append(slot.entries, entry{epoch: e.Epoch, before: s.safe.Epoch, chain: chain, who: who.after(e)})
		known = slot.find(e.Epoch)
		if g.marks[e.Epoch] == 0 {
			g.marks[e.Epoch] = e.Index
		}
		g.counted(e)
	case known.chain != chain:
		g.w.fail("log matching", "the log of %v up to %v is not what it is elsewhere", h.id, e.Position)
		return false
	case e.Epoch < s.known && g.marks[s.known] > 0 && e.Index >= g.marks[s.known]:
		g.w.fail("a replaced leader is not followed", "%v knew of epoch %v, which begins at %d, and then took %v", h.id, s.known, g.marks[s.known], e.Position)
		return false
	case e.Epoch < s.safe.Epoch:
		g.w.fail("log matching", "in the log of %v comes %v after %v", h.id, e.Position, s.safe)
		return false
	}
	g.keeps(h, known)
	s.safe = e.Position
	return true
}

// keeps notes that the disk of a node has an entry, if that disk counts.
func (g *guard) keeps(h *host, known *entry) {
	if known != nil && (!h.learns() || g.w.system.elects) {
		known.disks |= 1 << h.bit
	}
}

// progress looks at what is committed and applied.
func (g *guard) progress(h *host) {
	s, r := g.of(h), h.process
	reign, leads := r.Epoch, r.Leads
	if s.changed && !leads { // what it knows to be committed it may know from an earlier one
		reign = 0
	}
	s.changed = false
	committed, applied := r.Committed, r.Applied
	switch {
	case applied < s.applied:
		g.w.fail("applied never falls", "%v had applied %d, and has applied %d now", h.id, s.applied, applied)
		return
	case applied > committed || applied > s.safe.Index:
		g.w.fail("applied is committed and safe", "%v has applied %d; committed is %d, and safe %v", h.id, applied, committed, s.safe)
		return
	}
	for i := max(s.committed+1, r.Log.First()); i <= committed; i++ {
		if !g.commit(h, i, reign, leads) {
			return
		}
	}
	if s.committed = max(s.committed, committed); applied > s.entered {
		s.floor = applied
	}
	s.applied = applied
	s.paid = s.paid || s.heard > 0 && applied >= s.owes || leads && r.applied().Epoch == reign // a leader that has committed something has everything
	g.most = max(g.most, committed)
	h.amnesiac = h.amnesiac && s.safe.Index < g.most
	h.joining = h.joining && applied < h.goal
	g.snapshots(h)
}

// snapshots counts those that a node makes and is sent.
func (g *guard) snapshots(h *host) {
	made, fetched := h.process.status.Written, h.process.status.Fetched
	if made > h.made {
		g.w.count("snapshots made", made-h.made)
	}
	if fetched > h.fetched {
		g.w.count("snapshots fetched", fetched-h.fetched)
		g.w.tell("%v goes on from a snapshot, at %v", h.id, h.process.applied())
	}
	h.made, h.fetched = made, fetched
}

// commit looks at an entry that a node says is committed.
func (g *guard) commit(h *host, index uint64, reign node.Epoch, leads bool) bool {
	e := h.process.Log.At(index).Epoch
	slot := g.slot(index)
	known := slot.find(e)
	switch {
	case slot.committed != 0 && slot.committed != e && (slot.reign == reign && reign != 0 || g.w.strict()):
		g.w.fail("committed entries stay", "%v says that %v is committed; entry %d of epoch %v was, in epoch %v", h.id, node.Position{Index: index, Epoch: e}, index, slot.committed, slot.reign)
		return false
	case leads && !g.enough(h, node.Position{Index: index, Epoch: e}, known):
		return false
	case !leads && slot.committed == 0:
		g.w.fail("committed by the leader", "%v says that %v is committed, and nobody who leads has said so", h.id, node.Position{Index: index, Epoch: e})
		return false
	}
	if leads || slot.committed == 0 {
		slot.committed, slot.reign = e, reign
	}
	return true
}

// enough says whether an entry that a leader commits is on as many disks as are
// promised.
func (g *guard) enough(h *host, p node.Position, known *entry) bool {
	n, need := 0, g.w.plan.Acks
	if known != nil && g.w.system.elects {
		n, need = g.votes(h, known.disks)
	} else if known != nil {
		n = bits.OnesCount64(known.disks)
	}
	if n < need {
		g.w.fail("acknowledged means safe", "%v commits %v, which is on %d disks; %d are promised", h.id, p, n, need)
	}
	return n >= need
}
