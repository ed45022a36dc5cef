//go:build starter

package catchup

import "zeyrho/steps/06-catchup/snapshot"

// save makes a snapshot of the applied state. Writing it down happens in the background.
//
// EXERCISE 6.1: this version writes the label first and takes the picture when there is time.
func (c *Catchup) save() {
	began := c.Env.Now()
	s := snapshot.State{
		Base:    c.Log.BaseAt(c.Log.Last().Index),
		Members: c.Members,
	}
	c.writing = true
	c.since = c.Bytes
	c.Status.Paused = c.Env.Now() - began

	var size int64
	var err error
	write := func() {
		s.Sessions = c.Machine.Export()
		s.Map = c.Machine.Map.(Map).Freeze()
		size, err = snapshot.Write(c.disk, snapshot.Written, s)
	}
	done := func() {
		c.writing = false
		c.Status.Took = c.Env.Now() - began
		c.Status.Failed = err
		if err != nil {
			c.disk.Remove(snapshot.Written) // it may be what filled the disk
			return
		}
		c.adopt(s.Position, size)
	}
	c.Env.Start(write, done)
}
