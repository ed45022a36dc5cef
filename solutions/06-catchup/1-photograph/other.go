//go:build solution

package catchup

import "zeyrho/steps/06-catchup/snapshot"

func (c *Catchup) save() {
	began := c.Env.Now()
	s := c.photograph()
	c.writing = true
	c.since = c.Bytes
	c.Status.Paused = c.Env.Now() - began

	var size int64
	var err error
	write := func() {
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

// photograph returns everything that must come from one moment. It must be called in a turn.
func (c *Catchup) photograph() (s snapshot.State) {
	s.Map = c.Machine.Map.(Map).Freeze()
	s.Sessions = c.Machine.Export()
	s.Base = c.Log.BaseAt(c.Applied)
	s.Members = c.Members
	return s
}
