//go:build starter

package catchup

import "zeyrho/steps/06-catchup/snapshot"

// save makes a snapshot of the applied state. Writing it down happens in the background.
//
// EXERCISE 6.1: this version writes the label first and takes the picture when there is time.
func (c *Catchup) save() {
	began := c.Env.Now()
	s := snapshot.State{Base: c.Log.BaseAt(c.Log.Last().Index), Members: c.Members}
	c.writing, c.since, c.Status.Paused = true, c.Bytes, c.Env.Now()-began
	var size int64
	var err error
	c.Env.Start(func() {
		s.Sessions, s.Map = c.Machine.Export(), c.Machine.Map.(Map).Freeze()
		size, err = snapshot.Write(c.disk, snapshot.Written, s)
	}, func() {
		c.writing, c.Status.Took, c.Status.Failed = false, c.Env.Now()-began, err
		if err != nil {
			c.disk.Remove(snapshot.Written) // it may be what filled the disk
			return
		}
		if !c.Log.Has(s.Position) || s.Index <= c.at.Index {
			return // its last entry has been cut off, or the leader has sent a later snapshot
		}
		before := c.at.Index
		c.publish(snapshot.Written, s.Position, size)
		c.Status.Written++
		c.compact(before)
	})
}
