//go:build solution

package catchup

func (c *Catchup) compact(before uint64) {
	keep := c.at.Index + 1 - min(c.at.Index, c.Keep) // the first entry that stays
	for _, f := range c.Followers {
		if next := f.Match + 1; c.hears(f) && next < keep {
			keep = max(next, min(keep, before+1))
		}
	}
	c.Log.CutFront(keep - 1)
}
