package catchup

import (
	"fmt"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/snapshot"
)

// A snapshot needs extra space before it frees any: the previous snapshot and the log must stay until
// the new file is durable. A node whose next snapshot no longer fits could never compact its log again.
//
// So a node saves or fetches a snapshot only if the snapshot fits, and the node frees space early. A node is
// short of space if its next snapshot would not fit after Config.Every more bytes of log. Such a node drops
// the old entries that it keeps for slow followers (Config.Keep), and takes a snapshot ahead of schedule.

const (
	sessionBytes = 64 // the most bytes that one client session takes in a snapshot
	// borrowable is how many bytes a snapshot may take from the disk space that Replica.Full keeps in reserve.
	// It is only a quarter of that reserve, because three nodes may share one disk.
	borrowable = 1 << 20
)

// nextSize returns an upper bound on the size of the next snapshot. It is the smaller of two sizes:
// the previous snapshot plus the log since then, and the current keys, values and sessions.
func (g *Guard) nextSize() int64 {
	if g.Replica.Machine == nil {
		return 0
	}

	size := g.Snapshots.size + g.grown()
	if keys, ok := g.Replica.Machine.Map.(interface{ Bytes() int64 }); ok {
		sessions := sessionBytes * int64(g.Replica.Machine.Sessions())
		size = min(size, keys.Bytes()+sessions)
	}
	return size
}

// fits reports whether the disk has space for this many more bytes.
func (g *Guard) fits(size int64) bool { return !g.Replica.Full(size) }

// hasSpaceToSave reports whether the next snapshot fits on the disk. On a full disk, a small snapshot may use part
// of the space that Replica.Full keeps in reserve: the log has stopped growing, and only a snapshot can free space.
func (g *Guard) hasSpaceToSave() bool {
	size := g.nextSize()
	if g.Replica.Full(0) {
		size -= borrowable
	}
	return g.fits(size)
}

// isShortOfSpace reports whether the next snapshot would no longer fit once the log has grown by Config.Every bytes.
func (g *Guard) isShortOfSpace() bool { return !g.fits(g.nextSize() + g.Config.Every) }

// isLastChanceToSave reports whether a snapshot would free space now, and might not fit later.
func (g *Guard) isLastChanceToSave() bool { return g.savingFreesSpace() && g.isShortOfSpace() }

// savingFreesSpace reports whether a snapshot would free at least Config.Every bytes, because the log
// has grown or the store has shrunk by that much. After a failed snapshot, only the log's growth counts.
// Otherwise a store that has shrunk would make the node retry the snapshot at every Tick.
func (g *Guard) savingFreesSpace() bool {
	logHasGrown := g.grown() >= g.Config.Every
	storeHasShrunk := g.Snapshots.size-g.nextSize() >= g.Config.Every
	return logHasGrown || (storeHasShrunk && g.Status.Failed == nil)
}

// compactIfShortOfSpace drops the entries that the log retains for slow followers, if the next snapshot
// needs their space. Config.Keep limits only the number of those entries, and a thousand large entries
// can take a gigabyte.
func (g *Guard) compactIfShortOfSpace() {
	hasRetained := g.Config.Keep > 0 && g.Replica.Log.First() <= g.Snapshots.lastIncluded.Index && g.Replica.Log.Has(g.Snapshots.lastIncluded)
	if hasRetained && g.isShortOfSpace() {
		g.Replica.Log.CutFront(g.Snapshots.lastIncluded.Index)
	}
}

// abandonStaleTransfer ends an incoming snapshot transfer that will never be completed, because the term has
// changed or the log has caught up without the snapshot. Otherwise the partial file would stay on the disk.
func (g *Guard) abandonStaleTransfer() {
	if g.incoming == nil {
		return
	}
	if g.NextChunk.Term == g.Replica.Term && !g.Replica.Log.Has(g.NextChunk.At) {
		return
	}

	g.incoming.Close()
	g.Snapshots.disk.Remove(snapshot.Received) // an error is ignored, because the node removes the file at its next start
	g.incoming = nil
	g.NextChunk = ChunkRequest{}
}

// hasSpaceToFetch reports whether the rest of the offered snapshot fits on the disk.
func (g *Guard) hasSpaceToFetch(o SnapshotOffer) bool { return g.fits(o.Size - g.NextChunk.Offset) }

// reportNoSpace records in Status.Failed, for the operator, that the offered snapshot does not fit on the disk.
func (g *Guard) reportNoSpace(from node.ID, o SnapshotOffer) {
	g.Status.Failed = fmt.Errorf("disk full: no space for the %d-byte snapshot from %v", o.Size, from)
}
