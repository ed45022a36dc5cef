package catchup

import (
	"fmt"

	"zeyrho/steps/05-replication/node"
)

// A snapshot frees space only after it has taken some: the previous snapshot and the log must stay
// until the new file is safe.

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

// hasSpaceToSave reports whether the next snapshot fits on the disk. Once the disk is full, the log
// no longer grows, so a small snapshot may borrow from its reserve. Nothing else would free space.
func (c *Catchup) hasSpaceToSave() bool {
	if c.Replica.Full(0) {
		return !c.Replica.Full(c.nextSize() - borrowable)
	}
	return !c.Replica.Full(c.nextSize())
}

// isShortOfSpace reports whether the next snapshot would no longer fit after Every more bytes of log.
func (c *Catchup) isShortOfSpace() bool { return c.Replica.Full(c.nextSize() + c.Config.Every) }

// isLastChanceToSave reports whether there would be no space for a snapshot later. The log could
// then never be cut, and would fill the disk.
func (c *Catchup) isLastChanceToSave() bool {
	logHasGrown := c.grown() >= c.Config.Every
	storeHasShrunk := c.Stored.size-c.nextSize() >= c.Config.Every
	mayWork := c.Status.Failed == nil // after a failure, the store would still have shrunk, turn after turn
	return (logHasGrown || (storeHasShrunk && mayWork)) && c.isShortOfSpace()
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
func (c *Catchup) hasSpaceToFetch(o Offer) bool { return !c.Replica.Full(o.Size - c.Coming.Offset) }

// reportNoSpace tells the operator why this node does not fetch the offered snapshot.
func (c *Catchup) reportNoSpace(from node.ID, o Offer) {
	c.Status.Failed = fmt.Errorf("there is no room on the disk for the %d bytes of the one that %v has", o.Size, from)
}
