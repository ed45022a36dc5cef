//go:build solution

package catchup

import "zeyrho/steps/05-replication/node"

func (c *Catchup) receiveChunk(from node.ID, chunk Chunk) {
	next := c.incoming != nil && chunk.SnapshotOffer == c.NextChunk.SnapshotOffer && chunk.Offset == c.NextChunk.Offset
	if !next {
		return // a duplicate, late, or from another snapshot; the right chunk has been asked for already
	}
	err := c.incoming.Append(chunk.Data)
	c.Replica.Fail(err)
	c.NextChunk.Offset += int64(len(chunk.Data))
	c.requestOrInstall(from)
}
