package catchup

import (
	"fmt"

	"zeyrho/steps/05-replication/node"
)

// A snapshot frees space only after it has taken some: the previous snapshot and the log must stay
// until the new file is safe.

// hasSpaceToSave reports whether the next snapshot fits on the disk. It is at most as large as the
// previous one and the log since then.
func (c *Catchup) hasSpaceToSave() bool { return !c.Full(c.size + c.grown()) }

// isLastChanceToSave reports whether there would be no space for a snapshot later. The log could
// then never be cut, and would fill the disk.
func (c *Catchup) isLastChanceToSave() bool {
	grown := c.grown()
	return grown >= c.Every && c.Full(c.size+grown+c.Every)
}

// compactIfShortOfSpace gives up the entries that Keep has spared, if the next snapshot needs their
// space. Keep counts entries, and a thousand of them may be a gigabyte.
func (c *Catchup) compactIfShortOfSpace() {
	hasSpared := c.Keep > 0 && c.Log.First() <= c.at.Index && c.Log.Has(c.at)
	if hasSpared && c.Full(c.size+c.grown()+c.Every) {
		c.Log.CutFront(c.at.Index)
	}
}

// hasSpaceToFetch reports whether the rest of the offered snapshot fits on the disk.
func (c *Catchup) hasSpaceToFetch(o Offer) bool { return !c.Full(o.Size - c.Coming.Offset) }

// reportNoSpace tells the operator why this node does not fetch the offered snapshot.
func (c *Catchup) reportNoSpace(from node.ID, o Offer) {
	c.Status.Failed = fmt.Errorf("there is no room on the disk for the %d bytes of the one that %v has", o.Size, from)
}
