package catchup

import "zeyrho/steps/05-replication/replication"

// compact removes the entries that the snapshot covers, except the last Keep and those that a live
// follower still needs. For a follower, it keeps nothing that the previous snapshot covered; before
// is that snapshot's last index.
func (c *Catchup) compact(before uint64) {
	cut := c.at.Index - min(c.at.Index, c.Keep)
	for _, f := range c.Followers {
		if c.hears(f) {
			cut = min(cut, max(f.Match, before))
		}
	}
	c.Log.CutFront(cut)
}

func (c *Catchup) hears(f *replication.Follower) bool {
	return f.Contact() > 0 && c.Now-f.Contact() < idle
}
