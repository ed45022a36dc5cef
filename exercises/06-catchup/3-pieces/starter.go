//go:build starter

package catchup

import "zeyrho/steps/05-replication/node"

// receiveChunk appends a chunk to the incoming snapshot and requests the next.
//
// EXERCISE 6.3: this version takes whatever comes.
func (c *Catchup) receiveChunk(from node.ID, chunk Chunk) {
	if c.incoming == nil {
		return
	}
	c.Replica.Fail(c.incoming.Append(chunk.Data))
	c.NextChunk.Offset += int64(len(chunk.Data))
	c.requestOrInstall(from)
}
