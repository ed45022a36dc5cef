package clustersim

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/rig/memdisk"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// rot flips a bit on a disk, in data whose damage a process must notice when it starts.
func (w *world) rot(h *host, d *memdisk.Disk, f *Fault) string {
	rng := rand.New(rand.NewPCG(f.Draw, 3))
	name, size := rottable(d, rng)
	if size <= 0 {
		return "its disk is unchanged"
	}
	at, bit := rng.IntN(size), rng.IntN(8)
	d.Flip(name, int64(at), bit)
	h.rotten = true
	return fmt.Sprintf("bit %d of byte %d of %s flips", bit, at, name)
}

// rottable draws a file in which any of the first size bytes may go bad. It is a snapshot, or a
// journal file other than the last. If the journal has only one file, its last batch is spared:
// damage there could be mistaken for an unfinished write.
func rottable(d *memdisk.Disk, rng *rand.Rand) (name string, size int) {
	journal, snapshots := files(d, ".journal"), files(d, ".snapshot")
	if n := len(snapshots); n > 0 && rng.IntN(2) == 0 {
		name = snapshots[n-1]
		return name, len(d.Bytes(name))
	}
	n := len(journal) - 1
	if n == 0 {
		return journal[0], lastBatch(d.Bytes(journal[0]))
	}
	name = journal[rng.IntN(n)]
	return name, len(d.Bytes(name))
}

// lastBatch returns the offset of the first frame whose sync no later frame proves, or -1 if the
// journal file has no frame. That need not be the last frame, because one sync can cover several.
// The layout of a frame is in steps/04-journal/journal/frame.go.
func lastBatch(file []byte) int {
	const header = 32
	magic, order := []byte("FRAM"), binary.LittleEndian
	next := func(at int) int { return at + header + int(order.Uint32(file[at+4:])) }
	unproven := bytes.Index(file, magic)
	for at := unproven; at >= 0 && at+header <= len(file) && bytes.HasPrefix(file[at:], magic); at = next(at) {
		synced := order.Uint64(file[at+16:])
		for unproven < at && order.Uint64(file[unproven+8:]) <= synced {
			unproven = next(unproven)
		}
	}
	return unproven
}

// files returns the names on d that end with suffix, in order.
func files(d *memdisk.Disk, suffix string) []string {
	return slices.DeleteFunc(d.Names(), func(name string) bool { return !strings.HasSuffix(name, suffix) })
}

// injectDiskFault makes operations on a disk fail.
func (w *world) injectDiskFault(h *host, f *Fault) {
	if h.process == nil {
		return
	}
	kinds := map[Kind]memdisk.FaultKind{
		DiskError: memdisk.EIO, DiskFull: memdisk.NoSpace, ShortWrite: memdisk.Short, FailedSync: memdisk.FailedSync,
	}
	keep := 0
	if f.Kind != DiskError {
		keep = int(f.Draw % 200)
	}
	event := w.fired(f, h.id.String(), "", "%s", f.Kind)
	if f.For > 0 {
		h.full++
		h.fill()
		w.lasting(f, func() { h.full--; h.fill() }, event)
		return
	}
	h.disk.Faults = append(h.disk.Faults, memdisk.Fault{At: h.disk.Ops() + max(f.Op, 1), Times: f.Size, Kind: kinds[f.Kind], Keep: keep})
}

// fill keeps a disk full for as long as a fault says so, even across restarts.
func (h *host) fill() {
	const all = 1 << 30
	h.disk.Faults = slices.DeleteFunc(h.disk.Faults, func(f memdisk.Fault) bool { return f.Times == all })
	if h.full > 0 {
		h.disk.Faults = append(h.disk.Faults, memdisk.Fault{Times: all, Kind: memdisk.NoSpace})
	}
}

// injectForeignDisk starts a node with a disk from another cluster: somebody has mixed up two machines. The
// node gets its own disk back when the fault is over.
//
// Until then, the promises made inside a cluster do not apply to this node, except for one: the two
// clusters must stay apart.
func (w *world) injectForeignDisk(h *host, f *Fault) {
	if h.process == nil || h.pendingCrash != nil || h.leads || h.foreignLogEnd.Index > 0 {
		return
	}
	event := w.fired(f, h.id.String(), "", "restarts with a disk from another cluster")
	own := h.disk.Clone()
	if f.Kind == Forced {
		h.die(w.forced(f, h))
	} else {
		h.die(w.foreign(f, h.id))
	}
	h.foreignLogEnd.Index = 1
	h.start(false)
	w.lasting(f, func() {
		h.die(own)
		h.foreignLogEnd = node.Position{}
		w.tell("%v has its own disk again", h.id)
		w.restart(h)
	}, event)
}

// foreign returns owner's disk from another cluster. Its epoch is either the first, which this
// cluster has too, or one that no node here has reached.
func (w *world) foreign(f *Fault, owner node.ID) *memdisk.Disk {
	d := memdisk.New()
	p, err := w.open(1, w.plan, true, &standaloneEnv{f.Draw}, d)
	if err != nil {
		w.fail("recovery", "no log can begin on an empty disk: %v", err)
		return d
	}
	turn := func(in any) {
		p.handle([]any{in})
		if err := p.sync(); err != nil {
			w.fail("recovery", "a single node exited, although its disk is fine: %v", err)
		}
	}
	for n := range 1 + f.Draw%100 {
		write := replication.Write{Request: machine.Request{Command: kv.Put(fmt.Sprint("foreign", n), nil)}}
		turn(func() { p.Replication.Handle(write) }) // past the gate, which would wait for nodes that never come
	}
	turn(func() {
		p.Owner = owner
		p.Replication.StepDown()
		if f.Draw%2 == 0 {
			p.Replication.ObserveTerm(1000<<16 | 2)
		}
	})
	return d.Clone()
}

// standaloneEnv is the node.Env of a node that runs all by itself.
type standaloneEnv struct{ drawn uint64 }

func (e *standaloneEnv) Now() time.Duration { return time.Second }

func (e *standaloneEnv) Rand() uint64 { e.drawn += 1<<63 + 12345; return e.drawn }

func (e *standaloneEnv) Start(_, _ func()) {}
