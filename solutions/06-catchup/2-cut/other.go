//go:build solution

package catchup

func (c *Catchup) compact(previous uint64) {
	keep := c.Stored.at.Index + 1 - min(c.Stored.at.Index, c.Config.Keep) // the first entry that stays
	for _, f := range c.Replication.Followers {
		next := f.MatchIndex + 1
		if c.alive(f) && next < keep {
			keep = max(next, min(keep, previous+1))
		}
	}
	c.Replica.Log.CutFront(keep - 1)
}
