//go:build starter

package catchup

// compact removes the front of the log.
//
// EXERCISE 6.2: this version keeps nothing that the snapshot covers.
func (c *Catchup) compact(previous uint64) { c.Replica.Log.CutFront(c.Stored.at.Index) }
