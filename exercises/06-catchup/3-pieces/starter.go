//go:build starter

package catchup

import "zeyrho/steps/05-replication/node"

// take writes down a piece of the snapshot that this node is being sent, and asks for the next one.
//
// EXERCISE 6.3: this one takes whatever comes.
func (c *Catchup) take(from node.ID, p Piece) {
	if c.into == nil {
		return
	}
	c.Fail(c.into.Append(p.Data))
	c.Coming.Offset += int64(len(p.Data))
	c.askOrInstall(from)
}
