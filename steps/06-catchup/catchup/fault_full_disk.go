package catchup

import (
	"fmt"

	"zeyrho/steps/05-replication/node"
)

// A snapshot frees space only after it has taken some: the previous snapshot and the log must stay
// until the new file is safe. A node whose next snapshot no longer fits could never cut its log again.
//
// So a snapshot is saved or fetched only if it fits, and a node acts before it is too late. It is short
// of space once Every more bytes of log would leave too little for the next snapshot. It then frees
// what it can: it gives up the entries that Keep has spared, and saves early.

const (
	sessionBytes = 64      // the most that a session takes in a snapshot
	borrowable   = 1 << 20 // a quarter of the space that Full keeps in reserve: three nodes may share a disk
)

// nextSize returns how large the next snapshot may be. It is at most as large as the previous one
// and the log since then, and much smaller if keys have been deleted or overwritten.
func (c *Catchup) nextSize() int64 {
	if c.Replica.Machine == nil {
		return 0
	}

	size := c.Stored.size + c.grown()
	if keys, ok := c.Replica.Machine.Map.(interface{ Bytes() int64 }); ok {
		sessions := sessionBytes * int64(c.Replica.Machine.Sessions())
		size = min(size, keys.Bytes()+sessions)
	}
	return size
}

// fits reports whether size more bytes fit on the disk.
func (c *Catchup) fits(size int64) bool { return !c.Replica.Full(size) }

// hasSpaceToSave reports whether the next snapshot fits on the disk. Once the disk is full, the log
// no longer grows, so a small snapshot may borrow from its reserve. Nothing else would free space.
func (c *Catchup) hasSpaceToSave() bool {
	size := c.nextSize()
	if c.Replica.Full(0) {
		size -= borrowable
	}
	return c.fits(size)
}

// isShortOfSpace reports whether the next snapshot would no longer fit after Every more bytes of log.
func (c *Catchup) isShortOfSpace() bool { return !c.fits(c.nextSize() + c.Config.Every) }

// isLastChanceToSave reports whether a snapshot would free space now, and might not fit later.
func (c *Catchup) isLastChanceToSave() bool { return c.savingFreesSpace() && c.isShortOfSpace() }

// savingFreesSpace reports whether a snapshot would free at least Every bytes: of the log, or of the
// previous snapshot. A store that has shrunk stays so after a failed attempt, so that reason counts
// only until a failure. Otherwise the node would try again in every turn.
func (c *Catchup) savingFreesSpace() bool {
	logHasGrown := c.grown() >= c.Config.Every
	storeHasShrunk := c.Stored.size-c.nextSize() >= c.Config.Every
	return logHasGrown || (storeHasShrunk && c.Status.Failed == nil)
}

// compactIfShortOfSpace gives up the entries that Keep has spared, if the next snapshot needs their
// space. Keep counts entries, and a thousand of them may be a gigabyte.
func (c *Catchup) compactIfShortOfSpace() {
	hasSpared := c.Config.Keep > 0 && c.Replica.Log.First() <= c.Stored.at.Index && c.Replica.Log.Has(c.Stored.at)
	if hasSpared && c.isShortOfSpace() {
		c.Replica.Log.CutFront(c.Stored.at.Index)
	}
}

// hasSpaceToFetch reports whether the rest of the offered snapshot fits on the disk.
func (c *Catchup) hasSpaceToFetch(o SnapshotOffer) bool { return c.fits(o.Size - c.Coming.Offset) }

// reportNoSpace tells the operator why this node does not fetch the offered snapshot.
func (c *Catchup) reportNoSpace(from node.ID, o SnapshotOffer) {
	c.Status.Failed = fmt.Errorf("there is no room on the disk for the %d bytes of the one that %v has", o.Size, from)
}
