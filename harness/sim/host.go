package sim

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"zeyrho/harness/history"
	"zeyrho/harness/simdisk"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/04-journal/queue"
	"zeyrho/steps/05-replication/node"
)

// host is a machine, and the process on it that is a node. It does what
// node.Loop does for real.
//
// Invariants:
//   - process is nil while none runs.
//   - While busy, a turn is under way, and nothing is told to the node.
//   - What happens to a process that is not the present one, happens to nobody:
//     every event compares its number with life.
type host struct {
	w       *world
	id      node.ID
	name    string // id.String()
	disk    *simdisk.Disk
	clock   clock
	drift   int        // of the clock, in millionths
	frozen  int        // how many faults stop it
	env     *rand.Rand // what the node draws
	rng     *rand.Rand // what its disk draws
	process *process
	life    int // counts processes
	address string
	book    map[node.ID]string // the addresses that its process knows; others are where they were at first
	bit     int                // stands for its disk: see entry.disks

	gone     bool          // it has no disk any more, and gets none
	amnesiac bool          // its disk is a new one, and lacks what was committed
	rotten   bool          // its disk was damaged
	leads    bool          // its disk says that it leads
	absent   bool          // it has not been there yet
	withheld bool          // the operator does not let it start
	full     int           // how many faults keep its disk full
	strange  node.Position // where the log of the other cluster ends whose disk it has; 0: it has its own

	paused int      // how many faults stop the process
	held   []func() // what it does when it goes on
	door   []func() // who wants to come in then
	busy   bool
	due    bool          // a turn is about to begin
	timer  time.Duration // when it will be looked whether one is due; 0: not at all

	queue   *queue.Queue[*request]
	inbox   []any
	bytes   int // of messages in inbox
	waiting map[uint64]*request
	slow    int // how many times as long the disk takes; 0 is once
	strike  *strike

	queued   int // bytes in the queue, ever, at most
	replayed int // bytes that were read at the last start
	joining  bool
	goal     uint64 // what was committed when it joined
	fed      int    // bytes that were sent to it while it was joining
	shipped  int    // bytes of messages with entries that were sent to it, whether they arrived or not
	fetched  int    // snapshots that this process has been sent
	made     int    // and made

	placed history.Event // the last that was said of where it is
	band   int           // the event that began when it ended; 0: none
}

// What a node.Loop has room for by default, and how much of it it takes at once.
const (
	inboxBytes = 32 << 20
	batchItems = 1000
	batchBytes = 512 << 10
)

func newHost(w *world, id node.ID) *host {
	return &host{
		w: w, id: id, name: id.String(), bit: int(id), address: id.String(), disk: simdisk.New(), clock: clock{read: time.Second, rate: right},
		env: w.rng(forEnv, int(id)), rng: w.rng(forDisk, int(id)),
	}
}

// learns says whether the node only learns, and is never counted.
func (h *host) learns() bool { return int(h.id) > h.w.plan.Nodes }

// env is what the node may know of the world: it is a node.Env.
type env struct{ h *host }

func (e env) Now() time.Duration { return e.h.clock.at(e.h.w.now) }
func (e env) Rand() uint64       { return e.h.env.Uint64() }

// Table is told where a member hears others.
func (e env) Table(id node.ID, address string) { e.h.book[id] = address }

// knows reports whether the process knows the address of another node.
func (h *host) knows(other *host) bool {
	return cmp.Or(h.book[other.id], other.name) == other.address
}

// Start lets work take a while. What it finds is as it is at one moment in that
// time, and the node hears of it at the end.
func (e env) Start(work, done func()) {
	h := e.h
	h.w.guard.works(h)
	total := h.w.plan.Jobs.time() + time.Duration(h.rng.Int64N(int64(20*time.Millisecond)))
	if h.slow > 0 {
		total *= time.Duration(1 + h.rng.IntN(h.slow))
	}
	begin := time.Duration(h.rng.Int64N(int64(total) + 1))
	h.during(begin, func() {
		work()
		if h.struck() {
			return
		}
		h.during(total-begin, func() {
			h.inbox = append(h.inbox, done)
			h.rouse()
		})
	})
}

// during lets something happen in the present process, if it still runs then;
// and if it is paused then, when it goes on.
func (h *host) during(d time.Duration, do func()) {
	life := h.life
	h.w.after(d, func() {
		switch {
		case h.life != life || h.process == nil:
		case h.paused > 0:
			h.held = append(h.held, do)
		default:
			h.w.acting = h
			do()
		}
	})
}

// start starts a process on what is on the disk.
func (h *host) start(fresh bool) {
	h.life++
	h.busy, h.due, h.timer = false, false, 0
	h.inbox, h.bytes, h.waiting = nil, 0, map[uint64]*request{}
	h.queue = queue.New[*request](queue.Config{Bytes: cmp.Or(h.w.plan.Queue, 8<<20), Wait: time.Second})
	h.fetched, h.made, h.book = 0, 0, map[node.ID]string{}
	before := h.disk.ReadBytes()
	h.fill()
	h.w.acting = h
	p, err := h.w.system.open(h.id, h.w.plan, fresh, env{h}, h.disk)
	if h.struck() {
		return
	}
	if err != nil {
		h.w.refused(h, err)
		return
	}
	if r := p.replication; r != nil {
		r.Batch = cmp.Or(h.w.plan.Batch, r.Batch)
	}
	h.process = p
	h.replayed = h.disk.ReadBytes() - before
	h.w.opened(h)
	h.rouse()
	h.refuseLate()
}

// receive takes a message from another node, if there is room.
func (h *host) receive(m node.Message) bool {
	size := sizeOf(m)
	if h.bytes > 0 && h.bytes+size > inboxBytes {
		return false
	}
	h.bytes += size
	if h.joining {
		h.fed += size
	}
	h.inbox = append(h.inbox, m)
	h.rouse()
	return true
}

// admit takes a request of a client: a read is answered now if it can be, a
// write waits in the queue.
func (h *host) admit(r *request) {
	if h.paused > 0 {
		h.door = append(h.door, func() { h.admit(r) })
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
			h.w.answer(r, answer{reply: reply{Err: fmt.Errorf("%w: %w", kv.ErrOverloaded, err)}})
			return
		}
	case query:
		h.inbox = append(h.inbox, h.input(r))
	}
	h.waiting[r.id] = r
	_, bytes := h.queue.Len()
	h.queued = max(h.queued, bytes)
	h.rouse()
}

// giveUp is told that nobody waits for the answer to a request any longer.
func (h *host) giveUp(r *request) {
	if h.process == nil || h.waiting[r.id] != r {
		return
	}
	delete(h.waiting, r.id)
	if r.place != nil {
		h.queue.Leave(r.place)
	}
}

// refuseLate refuses writes that have waited for too long, also while a sync
// takes its time.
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
		h.w.answer(r, answer{reply: reply{Err: fmt.Errorf("it has waited for too long in the queue: %w", kv.ErrOverloaded)}})
	}
}

// rouse lets a turn begin in a moment, if none is under way. Who arrives in that
// moment comes along.
func (h *host) rouse() {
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
	h.w.guard.hears(h, batch)
	dirty := h.process.handle(batch)
	if h.strike.over() { // what it did since then has never happened, and nobody judges it
		h.w.guard.interrupted(h)
		h.struck()
		return
	}
	h.w.guard.handled(h)
	h.w.place(h)
	if dirty {
		h.during(h.syncs(), h.sync)
		return
	}
	h.sync()
}

// batch takes everything that has arrived. It is valid until anything more does.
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
	if h.rng.IntN(200) == 0 {
		d *= 10
	}
	log := h.process.Log
	d += h.w.plan.Entry.time() * time.Duration(log.Last().Index-log.Synced())
	return d * time.Duration(max(h.slow, 1))
}

// sync is the second half of a turn.
func (h *host) sync() {
	err := h.process.sync()
	if h.struck() {
		return
	}
	if err != nil {
		h.w.ended(h, err)
		return
	}
	out := h.process.out
	h.w.guard.synced(h, out)
	h.w.place(h)
	for _, m := range out.Messages {
		h.w.send(m)
	}
	for _, reply := range out.Replies {
		reply()
	}
	h.busy = false
	if n, _ := h.queue.Len(); n > 0 || len(h.inbox) > 0 {
		h.rouse()
		return
	}
	h.wake()
}

// wake begins a turn when the node wants one, or sees to it that one will begin.
func (h *host) wake() {
	if h.busy || h.due || h.process == nil {
		return
	}
	at, ok := h.clock.when(h.process.wake(), h.w.now)
	switch {
	case !ok:
		h.timer = 0
	case at <= h.w.now:
		h.rouse()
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

// die ends the process. What comes next finds that disk.
func (h *host) die(disk *simdisk.Disk) {
	h.w.trace.add(h.disk.Hash())
	h.disk = disk
	h.process, h.strike = nil, nil
	h.life++
	for _, id := range slices.Sorted(maps.Keys(h.waiting)) {
		h.w.answer(h.waiting[id], answer{broken: true})
	}
	h.held, h.door, h.paused = nil, nil, 0
}
