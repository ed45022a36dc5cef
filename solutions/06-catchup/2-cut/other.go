//go:build solution

package catchup

func (c *Catchup) compact(previous uint64) {
	keep := c.at.Index + 1 - min(c.at.Index, c.Keep) // the first entry that stays
	for _, f := range c.Followers {
		next := f.Match + 1
		if c.alive(f) && next < keep {
			keep = max(next, min(keep, previous+1))
		}
	}
	c.Log.CutFront(keep - 1)
}
