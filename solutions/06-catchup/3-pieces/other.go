//go:build solution

package catchup

import "zeyrho/steps/05-replication/node"

func (c *Catchup) take(from node.ID, chunk Chunk) {
	next := c.incoming != nil && chunk.SnapshotOffer == c.Coming.SnapshotOffer && chunk.Offset == c.Coming.Offset
	if !next {
		return // a duplicate, late, or from another snapshot; the right chunk has been asked for already
	}
	err := c.incoming.Append(chunk.Data)
	c.Replica.Fail(err)
	c.Coming.Offset += int64(len(chunk.Data))
	c.askOrInstall(from)
}
