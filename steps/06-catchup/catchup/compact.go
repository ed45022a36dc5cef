package catchup

import "zeyrho/steps/05-replication/replication"

// compact removes the entries that the snapshot covers, except the last Keep and those that a live
// follower still needs. For a follower, it keeps nothing that the previous snapshot covered;
// previous is that snapshot's last index.
//
// Say the snapshot ends at entry 1000, the previous one at 600, and Keep is 100. Then the entries
// up to 900 go. If n2 has only got to 750, the cut is at 750, which saves sending it a snapshot. If
// n2 has only got to 200, the cut is at 600: one slow node must not make the log grow for ever.
func (c *Catchup) compact(previous uint64) {
	spared := min(c.Stored.at.Index, c.Config.Keep)
	cut := c.Stored.at.Index - spared

	for _, f := range c.Replication.Followers {
		if c.alive(f) {
			dispensable := max(f.MatchIndex, previous)
			cut = min(cut, dispensable)
		}
	}

	c.Replica.Log.CutFront(cut)
}

// alive reports whether f has answered lately.
func (c *Catchup) alive(f *replication.Follower) bool {
	return f.Contact() > 0 && c.Replica.Now-f.Contact() < idle
}
