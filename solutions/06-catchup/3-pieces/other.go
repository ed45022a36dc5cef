//go:build solution

package catchup

import "zeyrho/steps/05-replication/node"

func (c *Catchup) take(from node.ID, p Piece) {
	next := c.incoming != nil && p.Offer == c.Coming.Offer && p.Offset == c.Coming.Offset
	if !next {
		return // a duplicate, late, or from another snapshot; the right chunk has been asked for already
	}
	err := c.incoming.Append(p.Data)
	c.Replica.Fail(err)
	c.Coming.Offset += int64(len(p.Data))
	c.askOrInstall(from)
}
