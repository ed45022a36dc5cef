package clustersim

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/matrix/simcheck"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/memdisk"
	"zeyrho/harness/util/slicesx"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/origin"
)

// The operator copies directories at any moment, and later starts any of them on any node. Only a restore
// of the whole cluster may lose writes, and only those that its copies lack.
//
// The operator keeps to the limits in docs/running.md: one node at a time gives up its directory, while
// the others can spare it, and no node gets a token twice.

// The names under which a run counts what happens to directories.
const (
	refusedDirectory = "directories refused"
	otherHistory     = "messages of another history"
	ledAfterRestore  = "leaders after a restore"
	refilled         = "empty nodes filled after a restore"
	refilledByAdded  = "empty nodes filled by a node that -peers does not name"
	staleContact     = "messages from old machines to empty nodes"
	refusedBackup    = "incomplete backups refused"
	cleanStop        = "clean stops"
	keptEntries      = "entries that a restore must keep"
)

// backups is what the operator has kept, and has done with it.
type backups struct {
	copies, originals []*directory
	inodes            uint64 // counts the copies that have been put in place

	history   string                 // the history that the operator means, and that the clients use
	pasts     map[string]*invariants // what is known about each history that was ever meant
	restores  int                    // how often the whole cluster has been restored
	restoring bool                   // whether the latest of those restores still has no leader
	token     string                 // the token of that restore
	restored  []*host                // the nodes that have been given it
}

// directory is a node's directory that is not in use.
type directory struct {
	disk  *memdisk.Disk
	inode uint64
	owner *host
	bit   int // see host.bit
	name  string

	// Only for a copy from the history that the operator meant.
	history   string
	committed node.Position // the last entry that its node knew to be committed in its own term, or zero
	members   members
}

// describeDirectory returns the host's directory as it is now.
func (h *host) describeDirectory(kind string) *directory {
	g := h.w.invariants
	d := &directory{disk: h.disk.Clone(), inode: h.inode, owner: h, bit: h.bit, history: origin.NoHistory}
	d.name = fmt.Sprintf("the %s of %v from %v", kind, h.id, h.w.now.Round(ms))
	if h.isOutsider() {
		return d
	}

	d.history, d.members = h.history(), g.who(h)
	if s := g.of(h); g.slot(s.committed).committed == s.known && !s.torn {
		d.committed = node.Position{Index: s.committed, Term: s.known}
	}
	return d
}

// hasLog reports whether the host's directory is worth keeping.
func (h *host) hasLog() bool {
	if h.isOutsider() {
		return h.process != nil && h.process.Log.Synced() > 0
	}
	return h.w.invariants.of(h).safe.Index > 0
}

// backUp copies the directory of h or, if that is nil, of every node.
func (w *world) backUp(h *host, f *Fault) {
	for _, other := range w.hosts {
		if (h != nil && h != other) || !other.hasLog() {
			continue
		}
		if f.For > 0 && other.process != nil {
			other.stopCleanly()
			w.after(f.For.time(), func() { w.restart(other) })
		}
		w.count(string(backUp), 1)
		w.does(other, "copies the directory of %v", other.id)
		w.backups.copies = append(w.backups.copies, other.describeDirectory("copy"))
	}
}

// stopCleanly ends the process, and records a clean stop unless the process was in the middle of a turn.
func (h *host) stopCleanly() {
	isIdle := h.process != nil && !h.busy && h.pendingCrash == nil
	if isIdle && h.process.Close() == nil && h.origin.Stop() == nil {
		h.w.count(cleanStop, 1)
	}
	h.exit()
}

// shelve ends the host's process, keeps its directory among the originals, and gives it an empty one.
func (w *world) shelve(h *host) {
	worthKeeping := h.hasLog()
	h.stopCleanly()
	if worthKeeping {
		w.backups.originals = append(w.backups.originals, h.describeDirectory("original"))
	}
	h.disk = w.blank(h)
}

// putInPlace gives the host a directory. A copy is copied again, since it may be needed more than once.
func (w *world) putInPlace(h *host, d *directory, isCopy bool) {
	h.disk, h.inode = d.disk.Clone(), d.inode
	if d.owner == h {
		h.bit = d.bit
	}
	h.wipedUpTo, h.returned = 0, true
	h.unfit = isCopy || d.owner != h
	if isCopy {
		w.backups.inodes++
		h.inode = w.backups.inodes
	}
}

// restoreNode types "restore" for the directory that putInPlace has given the host.
func (w *world) restoreNode(h *host, d *directory, token string) error {
	_, err := origin.Restore(token, false, inodes{h.disk, h.inode})
	if err == nil {
		h.unfit = d.owner != h
	}
	return err
}

// swapDirectory restarts one node on an empty directory, an earlier original or a copy.
func (w *world) swapDirectory(h *host, f *Fault) {
	b := w.backups
	shelf := map[Kind][]*directory{startOriginal: b.originals, startCopy: b.copies}[f.Kind]
	shelf = slicesx.Filter(shelf, func(d *directory) bool { return d.owner.name == f.To || f.To == "" && d.owner == h })
	if h.absent || h == w.plane || !w.spare(h) || f.Kind != startEmpty && len(shelf) == 0 {
		return
	}

	w.count(string(f.Kind), 1)
	w.shelve(h)
	w.after(f.For.time(), func() { w.restart(h) })
	if f.Kind == startEmpty {
		w.does(h, "moves the directory of %v away", h.id)
		return
	}

	d := shelf[f.Draw%uint64(len(shelf))]
	b.originals = slices.DeleteFunc(b.originals, func(other *directory) bool { return other == d })
	w.does(h, "gives %v %s", h.id, d.name)
	w.putInPlace(h, d, f.Kind == startCopy)
	if f.Size > 0 {
		w.restoreAlone(h, d, f)
	}
}

// restoreAlone types "restore" for one node, with a new token or, as if its backup had been found late, with the cluster's.
func (w *world) restoreAlone(h *host, d *directory, f *Fault) {
	b := w.backups
	token := fmt.Sprint(h.name, " alone at ", w.now)
	if f.Size > 1 && b.token != "" && !slices.Contains(b.restored, h) {
		token, b.restored = b.token, append(b.restored, h)
	}

	err := w.restoreNode(h, d, token)
	switch {
	case err == nil:
		w.does(h, "restores that directory with the token %q", token)
	case f.Kind != startOriginal || !errors.Is(err, origin.ErrOriginal):
		w.fail("recovery", "%s cannot be restored: %v", d.name, err)
	}
}

// drawBackup draws a history, and one copy from it for each node that has any, apart from the last few nodes.
// It returns nil unless a majority has one.
func (w *world) drawBackup(f *Fault) map[*host]*directory {
	rng := rand.New(rand.NewPCG(f.Draw, 0))
	usable := slicesx.Filter(w.backups.copies, func(d *directory) bool { return d.history != origin.NoHistory })
	if len(usable) == 0 {
		return nil
	}
	past := usable[rng.IntN(len(usable))].history

	backup, voters := map[*host]*directory{}, 0
	for _, h := range w.hosts {
		own := slicesx.Filter(usable, func(d *directory) bool { return d.owner == h && d.history == past })
		isLeftOut := !h.learns() && int(h.id) > w.plan.Nodes-f.Size
		if len(own) == 0 || isLeftOut {
			continue
		}
		backup[h] = own[rng.IntN(len(own))]
		if !h.learns() {
			voters++
		}
	}
	if 2*voters <= w.plan.Nodes {
		return nil
	}
	return backup
}

// restoreCluster stops all nodes, restores a backup, and starts the nodes one by one.
func (w *world) restoreCluster(f *Fault) {
	b, backup := w.backups, w.drawBackup(f)
	if backup == nil || w.shells > 0 {
		return
	}
	b.pasts[b.history] = w.invariants
	b.restores++
	b.token, b.restored, b.restoring = fmt.Sprint("restore ", b.restores), nil, true
	w.count(string(restoreAll), 1)
	w.tell("the operator restores a backup, with the token %q", b.token)
	w.event(history.Event{Kind: history.Note, Code: simcheck.Restored, Text: w.narrative[len(w.narrative)-1].text})

	rng := rand.New(rand.NewPCG(f.Draw, 1))
	for _, h := range w.all {
		w.shelve(h)
		h.gone, h.led, h.ledUntilWiped, h.wipedUpTo = false, 0, 0, 0
		if !h.absent {
			w.after(lateness+time.Duration(rng.Int64N(int64(f.For)+1)), func() { w.restart(h) })
		}
	}
	for _, h := range w.hosts {
		if d := backup[h]; d != nil {
			w.restoreMember(h, d)
		}
	}
	w.invariants = b.pasts[backup[b.restored[0]].history].branch(w.keptBy(backup))
	w.count(keptEntries, int(w.invariants.most))
	w.restartClients()
}

// restoreMember restores one directory of the cluster's backup, and notes the history that it gets.
func (w *world) restoreMember(h *host, d *directory) {
	b := w.backups
	b.restored = append(b.restored, h)
	w.does(h, "gives %v %s", h.id, d.name)
	w.putInPlace(h, d, true)
	w.tryFailedTransfer(h, d)
	if err := w.restoreNode(h, d, b.token); err != nil {
		w.fail("recovery", "%s cannot be restored: %v", d.name, err)
	}
	if o, err := origin.Open(inodes{h.disk.Clone(), h.inode}, false); err == nil { // otherwise the node's start fails
		b.history = o.History()
	}
}

// tryFailedTransfer first types "restore" for a copy of the host's directory whose last journal file lacks a byte.
// If the node was stopped cleanly, the backup itself shows that, so the command must refuse.
func (w *world) tryFailedTransfer(h *host, d *directory) {
	short := h.disk.Clone()
	if !slices.Contains(short.Names(), "stopped") {
		return
	}
	name := slices.Max(slicesx.Filter(short.Names(), func(name string) bool { return strings.HasSuffix(name, ".journal") }))
	f, _ := short.Open(name) // this disk has no faults
	size, _ := f.Size()
	_ = errors.Join(f.Truncate(size-1), f.Close())

	if _, err := origin.Restore(w.backups.token, false, inodes{short, h.inode}); !errors.Is(err, origin.ErrIncomplete) {
		w.fail("refusal", "%s has lost the end of %s on its way, and “restore” does not refuse it", d.name, name)
	}
	w.count(refusedBackup, 1)
}

// keptBy returns the index of the last entry that a restore of the backup must keep. The first leader needs
// every voter, so it has what was committed in the copy of any node that all copies name as a voter.
func (w *world) keptBy(backup map[*host]*directory) (kept uint64) {
	for h, d := range backup {
		isVoter := w.elects || !h.learns()
		for _, other := range backup {
			isVoter = isVoter && (!w.elects || other.members.votes(h.id))
		}
		if isVoter {
			kept = max(kept, d.committed.Index)
		}
	}
	return kept
}

// restores returns how often the whole cluster has been restored.
func (w *world) restores() int {
	if w.backups == nil {
		return 0
	}
	return w.backups.restores
}

// inHistory returns the name that a key has in the present history: each restore adds a prime.
func (w *world) inHistory(key string) string { return key + strings.Repeat("'", w.restores()) }

// restartClients replaces each client by one that has no session, and uses new keys. The old one is cut off.
func (w *world) restartClients() {
	for i, old := range w.clients {
		old.stop = true
		c := newClient(w, old.number)
		c.i = old.i
		w.clients[i] = c
		c.next()
	}
}

// emptyOutsiders does as their alarms say, and starts the nodes of other histories on empty directories.
func (w *world) emptyOutsiders() {
	for _, h := range slicesx.Filter(w.all, (*host).isOutsider) {
		w.does(h, "empties the directory of %v, which has another history", h.id)
		h.exit()
		h.disk = w.blank(h)
		w.after(attention, func() { w.restart(h) })
	}
	if !w.over {
		w.after(attention, w.emptyOutsiders)
	}
}
