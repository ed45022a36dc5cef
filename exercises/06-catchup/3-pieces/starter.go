//go:build starter

package catchup

import "zeyrho/steps/05-replication/node"

// take writes down a chunk of the incoming snapshot and asks for the next.
//
// EXERCISE 6.3: this version takes whatever comes.
func (c *Catchup) take(from node.ID, chunk Chunk) {
	if c.incoming == nil {
		return
	}
	c.Replica.Fail(c.incoming.Append(chunk.Data))
	c.Coming.Offset += int64(len(chunk.Data))
	c.askOrInstall(from)
}
