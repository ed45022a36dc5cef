//go:build solution

package catchup

import "zeyrho/steps/05-replication/node"

func (c *Catchup) take(from node.ID, p Piece) {
	next := c.into != nil && p.Offer == c.Coming.Offer && p.Offset == c.Coming.Offset
	if !next {
		return // it comes twice, too late, or from another snapshot: what is needed was asked for already
	}
	err := c.into.Append(p.Data)
	c.Fail(err)
	c.Coming.Offset += int64(len(p.Data))
	c.askOrInstall(from)
}
