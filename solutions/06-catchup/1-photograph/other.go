//go:build solution

package catchup

import "zeyrho/steps/06-catchup/snapshot"

func (c *Catchup) save() {
	began := c.Replica.Env.Now()
	s := c.photograph()
	c.writing = true
	c.since = c.Replica.Bytes
	c.Status.Paused = c.Replica.Env.Now() - began

	var size int64
	var err error
	write := func() {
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

// photograph returns everything that must come from one moment. It must be called in a turn.
func (c *Catchup) photograph() (s snapshot.State) {
	s.Map = c.Replica.Machine.Map.(Map).Freeze()
	s.Sessions = c.Replica.Machine.Export()
	s.Base = c.Replica.Log.BaseAt(c.Replica.LastApplied)
	s.Members = c.Stored.Members
	return s
}
