package catchup

import "zeyrho/steps/05-replication/replication"

// compact cuts off what the snapshot stands for; but not what a follower still reads, if
// that is behind the snapshot before this one.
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
