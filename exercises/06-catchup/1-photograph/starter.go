//go:build starter

package catchup

import "zeyrho/steps/06-catchup/snapshot"

// save makes a snapshot of the applied state. Writing it down happens in the background.
//
// EXERCISE 6.1: this version writes the label first and takes the picture when there is time.
func (c *Catchup) save() {
	began := c.Replica.Env.Now()
	s := snapshot.State{
		Base:    c.Replica.Log.BaseAt(c.Replica.Log.Last().Index),
		Members: c.Stored.Members,
	}
	c.writing = true
	c.since = c.Replica.Bytes
	c.Status.Paused = c.Replica.Env.Now() - began

	var size int64
	var err error
	write := func() {
		s.Sessions = c.Replica.Machine.Export()
		s.Map = c.Replica.Machine.Map.(Map).Freeze()
		size, err = snapshot.Write(c.Stored.disk, snapshot.Written, s)
	}
	done := func() {
		c.writing = false
		c.Status.Took = c.Replica.Env.Now() - began
		c.Status.Failed = err
		if err != nil {
			c.Stored.disk.Remove(snapshot.Written) // it may be what filled the disk
			return
		}
		c.adopt(s.Position, size)
	}
	c.Replica.Env.Start(write, done)
}
