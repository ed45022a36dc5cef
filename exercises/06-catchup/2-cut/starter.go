//go:build starter

package catchup

// compact removes the front of the log.
//
// EXERCISE 6.2: this one keeps nothing that the snapshot has.
func (c *Catchup) compact(before uint64) { c.Log.CutFront(c.at.Index) }
