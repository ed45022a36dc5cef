package catchup

import "zeyrho/steps/05-replication/replication"

// compact removes the entries that the snapshot covers, except the last Keep and those that a live
// follower still needs. For a follower, it keeps nothing that the previous snapshot covered;
// previous is that snapshot's last index.
func (c *Catchup) compact(previous uint64) {
	spared := min(c.at.Index, c.Keep)
	cut := c.at.Index - spared

	for _, f := range c.Followers {
		if c.alive(f) {
			dispensable := max(f.Match, previous)
			cut = min(cut, dispensable)
		}
	}

	c.Log.CutFront(cut)
}

// alive reports whether f has answered lately.
func (c *Catchup) alive(f *replication.Follower) bool {
	return f.Contact() > 0 && c.Now-f.Contact() < idle
}
