package clustersim

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/memdisk"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/04-journal/queue"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/origin"
)

// host is a machine, together with the node process that runs on it. It does in the simulation what
// node.Loop does for real.
//
// Invariants:
//   - process is nil while no process runs.
//   - While busy is set, a turn is under way and the node gets no input.
//   - An event meant for an earlier process has no effect: every event compares its process's
//     number with life.
type host struct {
	w       *world
	id      node.ID
	name    string // id.String()
	disk    *memdisk.Disk
	clock   clock
	drift   int        // the clock's drift, in millionths
	frozen  int        // how many faults stop the clock
	env     *rand.Rand // randomness for the node
	rng     *rand.Rand // randomness for its disk
	process *process
	life    int // counts processes
	address string
	book    map[node.ID]string // the addresses its process has learnt; other nodes are where they began
	bit     int                // its disk's bit in entry.disks

	gone          bool          // it has lost its disk and will not get another
	wipedUpTo     uint64        // the last committed entry that its previous disk had
	led           node.Term     // the latest term that it has led
	ledUntilWiped node.Term     // the latest term that it led on a previous disk
	amnesiac      bool          // its disk is new and still lacks committed entries
	rotten        bool          // its disk was damaged
	leads         bool          // its disk says that it leads
	absent        bool          // it has not joined yet
	withheld      bool          // the operator does not let it start
	defaultFlags  bool          // see NewFlags
	full          int           // how many faults keep its disk full
	foreignLogEnd node.Position // if it has another cluster's disk, the end of that log; otherwise zero

	origin   *origin.Origin // nil unless the plan has backups, and a process has opened this directory
	inode    uint64         // see inodes
	returned bool           // its directory is a copy, or an earlier original
	misled   bool           // its directory is empty, but has entered a term of a history with more restores than the cluster's
	unfit    bool           // its directory is another node's, or a copy that was not restored

	paused        int      // how many faults stop the process
	held          []func() // events held up by the pause
	pausedClients []func() // clients held up by the pause
	opening       bool     // a process is reading the disk and is not yet stored in the process field
	busy          bool
	due           bool          // a turn is about to begin
	timer         time.Duration // when to check whether a turn is due; 0 means never

	queue        *queue.Queue[*request]
	inbox        []any
	bytes        int // the size of the messages in inbox
	waiting      map[uint64]*request
	unanswered   int               // requests that the process has taken and not answered, whether or not their clients still wait
	evidence     *receivedEvidence // nil unless the scenario asks for evidence
	slow         int               // how many times as long the disk takes; 0 means normal speed
	pendingCrash *pendingCrash

	queued   int // the most bytes its queue has ever held
	replayed int // bytes read at the last start
	joining  bool
	goal     uint64 // the committed index when it joined
	fed      int    // bytes sent to it while it was joining
	shipped  int    // bytes of messages with entries that were sent to it, whether they arrived or not
	fetched  int    // snapshots this process has received
	made     int    // snapshots it has made

	placed    history.Event // the last position event recorded for it
	downEvent int           // the event that began when the process ended; 0 if none
}

// The default capacity of a node.Loop, and how much it takes in one turn.
const (
	inboxBytes = 32 << 20
	batchItems = 1000
	batchBytes = 512 << 10
)

func newHost(w *world, id node.ID) *host {
	return &host{
		w: w, id: id, name: id.String(), bit: int(id), address: id.String(), disk: memdisk.New(), clock: clock{read: time.Second, rate: right},
		env: w.rng(forEnv, int(id)), rng: w.rng(forDisk, int(id)),
	}
}

// learns reports whether the node joins as a learner, which does not count.
func (h *host) learns() bool { return int(h.id) > h.w.plan.Nodes }

// env is everything the node may know about the world. It implements node.Env.
type env struct{ h *host }

func (e env) Now() time.Duration { return e.h.clock.at(e.h.w.now) }
func (e env) Rand() uint64       { return e.h.env.Uint64() }

// Table records a member's address.
func (e env) Table(id node.ID, address string) { e.h.book[id] = address }

// knows reports whether the process knows the address of another node.
func (h *host) knows(other *host) bool {
	return cmp.Or(h.book[other.id], other.name) == other.address
}

// Start makes work take a while. The work itself runs at a single instant within that time, and the
// node hears of it at the end.
func (e env) Start(work, done func()) {
	h := e.h
	h.w.invariants.works(h)
	total := h.w.plan.Jobs.time() + time.Duration(h.rng.Int64N(int64(20*time.Millisecond)))
	if h.slow > 0 {
		total *= time.Duration(1 + h.rng.IntN(h.slow))
	}
	h.w.jobsEnd = max(h.w.jobsEnd, h.w.now+total)
	begin := time.Duration(h.rng.Int64N(int64(total) + 1))
	h.during(begin, func() {
		work()
		if h.crashIfDue() {
			return
		}
		h.during(total-begin, func() { h.hand(done) })
	})
}

// during schedules do for the current process. If that process has ended by then, nothing happens;
// if it is paused, do waits until it resumes.
func (h *host) during(d time.Duration, do func()) {
	h.w.queue.add(event{at: h.w.now + d, do: do, host: h, life: h.life})
}

// start starts a process on the host's disk.
func (h *host) start(fresh bool) {
	h.life++
	h.busy, h.due, h.timer = false, false, 0
	h.inbox, h.bytes, h.waiting = nil, 0, map[uint64]*request{}
	h.queue = queue.New[*request](queue.Config{Bytes: cmp.Or(h.w.plan.Queue, 8<<20), Wait: time.Second})
	h.fetched, h.made, h.book = 0, 0, map[node.ID]string{}
	before := h.disk.ReadBytes()
	h.fill()
	h.w.acting = h
	h.unanswered, h.evidence = 0, newEvidence(h)
	h.disk.Before = h.observeDisk
	h.opening = true
	p, err := h.openNode(fresh)
	h.opening = false
	if h.crashIfDue() {
		return
	}
	if err != nil {
		h.w.refused(h, err)
		return
	}
	if r := p.Replication; r != nil {
		r.Batch = cmp.Or(h.w.plan.Batch, r.Batch)
	}
	h.process = p
	h.replayed = h.disk.ReadBytes() - before
	h.w.opened(h)
	h.w.observe(occurrence{event: starts, self: h})
	h.scheduleTurn()
	h.refuseLate()
}

// plan returns the plan from which the host's process takes its flags.
func (h *host) plan() *Plan {
	if !h.defaultFlags {
		return h.w.plan
	}
	p := *h.w.plan
	p.Timeout, p.Lease = 0, 0
	return &p
}

// receive takes a message from another node. It reports whether there was room.
func (h *host) receive(m node.Message) bool {
	size := sizeOf(m)
	if h.bytes > 0 && h.bytes+size > inboxBytes {
		return false
	}
	h.bytes += size
	if h.joining {
		h.fed += size
	}
	h.hand(m)
	return true
}

// admit takes a client's request. A read goes straight to the node; a write waits in the queue.
func (h *host) admit(r *request) {
	if h.paused > 0 {
		h.pausedClients = append(h.pausedClients, func() { h.admit(r) })
		return
	}
	h.w.acting = h
	h.w.requests++
	r.id = h.w.requests
	switch asks := r.asks.(type) {
	case machine.Request:
		var err error
		if r.place, err = h.queue.Enter(r, asks.Size(), h.w.wall()); err != nil {
			h.w.count("refused", 1)
			h.w.answer(r, reply{Err: fmt.Errorf("%w: %w", kv.ErrOverloaded, err)})
			return
		}
	case query:
		h.inbox = append(h.inbox, h.input(r))
	}
	h.waiting[r.id] = r
	_, bytes := h.queue.Len()
	h.queued = max(h.queued, bytes)
	h.scheduleTurn()
}

// giveUp is called when the client has stopped waiting for the answer to r.
func (h *host) giveUp(r *request) {
	if h.process == nil || h.waiting[r.id] != r {
		return
	}
	delete(h.waiting, r.id)
	if r.place != nil {
		h.queue.Leave(r.place)
	}
}

// refuseLate refuses writes that have waited too long, even during a slow sync.
func (h *host) refuseLate() {
	h.during(250*time.Millisecond, func() {
		h.refuse(h.queue.Late(h.w.wall()))
		h.refuseLate()
	})
}

func (h *host) refuse(late []*request) {
	for _, r := range late {
		h.w.count("writes late", 1)
		delete(h.waiting, r.id)
		h.w.answer(r, reply{Err: fmt.Errorf("it waited too long in the queue: %w", kv.ErrOverloaded)})
	}
}

// hand gives the node an input for its next turn.
func (h *host) hand(input any) {
	h.inbox = append(h.inbox, input)
	h.scheduleTurn()
}

// scheduleTurn begins a turn in a moment, unless one is under way. Anything that arrives during that
// moment joins the same turn.
func (h *host) scheduleTurn() {
	if h.busy || h.due || h.process == nil {
		return
	}
	h.due = true
	h.during(time.Duration(10+h.rng.IntN(200))*time.Microsecond, h.turn)
}

// turn is the first half of a turn.
func (h *host) turn() {
	h.due = false
	h.busy = true
	batch := h.batch()
	h.w.invariants.hears(h, batch)
	h.w.invariants.file(h, batch)
	before, refused := h.process.HardState, refusals(batch)
	dirty := h.process.handle(batch)
	if h.pendingCrash.over() { // whatever it did after the crash never happened, so it is not judged
		h.w.invariants.interrupted(h)
		h.crashIfDue()
		return
	}
	h.w.invariants.handled(h)
	h.w.invariants.believes(h, refused)
	h.observeRole(before)
	h.w.place(h)
	if dirty {
		h.during(h.syncs(), h.sync)
		return
	}
	h.sync()
}

// batch takes everything that has arrived. The slice is valid until more arrives.
func (h *host) batch() []any {
	writes, late := h.queue.Take(batchItems, batchBytes, h.w.wall())
	h.refuse(late)
	for _, r := range writes {
		h.inbox = append(h.inbox, h.input(r))
	}
	batch := h.inbox
	h.inbox, h.bytes = batch[:0], 0
	return batch
}

// syncs draws how long a sync takes.
func (h *host) syncs() time.Duration {
	mean := max(h.w.plan.Sync.time(), 2*time.Millisecond)
	d := mean/4 + time.Duration(h.rng.Int64N(int64(mean*3/2)))
	// Now and then a sync takes ten times as long. On a plan's slow disk, that can outlast the election
	// timeout. So there it counts as a fault, and happens only in the phase of faults.
	if h.rng.IntN(200) == 0 && (h.w.plan.Sync == 0 || h.w.rush) {
		d *= 10
	}
	log := h.process.Log
	d += h.w.plan.Entry.time() * time.Duration(log.Last().Index-log.Synced())
	return d * time.Duration(max(h.slow, 1))
}

// sync is the second half of a turn.
func (h *host) sync() {
	err := h.process.sync()
	if h.crashIfDue() {
		return
	}
	if err != nil {
		h.w.ended(h, err)
		return
	}
	out := h.process.out
	h.w.invariants.synced(h, out)
	h.w.place(h)
	for _, m := range out.Messages {
		h.w.send(m)
	}
	for _, reply := range out.Replies {
		reply()
	}
	h.busy = false
	if n, _ := h.queue.Len(); n > 0 || len(h.inbox) > 0 {
		h.scheduleTurn()
		return
	}
	h.wake()
}

// wake begins a turn if the node wants one now, or sets a timer for when it will.
func (h *host) wake() {
	if h.busy || h.due || h.process == nil {
		return
	}
	at, ok := h.clock.when(h.process.wake(), h.w.now)
	switch {
	case !ok:
		h.timer = 0
	case at <= h.w.now:
		h.scheduleTurn()
	case h.timer == 0 || h.timer > at:
		h.timer = at
		h.during(at-h.w.now, func() {
			if h.timer == at {
				h.timer = 0
				h.wake()
			}
		})
	}
}

// die ends the process and leaves disk for the next one.
func (h *host) die(disk *memdisk.Disk) {
	h.w.countLoss(h)
	h.w.trace.add(h.disk.Hash())
	h.disk = disk
	h.process, h.pendingCrash = nil, nil
	h.life++
	for _, id := range slices.Sorted(maps.Keys(h.waiting)) {
		h.w.answer(h.waiting[id], reply{Err: errBroken})
	}
	h.held, h.pausedClients, h.paused = nil, nil, 0
}
