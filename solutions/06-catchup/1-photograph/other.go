//go:build solution

package catchup

import "zeyrho/steps/06-catchup/snapshot"

func (c *Catchup) save() {
	s := c.capture()

	var size int64
	var err error
	write := func() {
		size, err = snapshot.Write(c.Snapshots.disk, snapshot.Written, s)
	}
	done := func() {
		c.endSave(err)
		if err == nil {
			c.adopt(s.Position, size)
		}
	}
	c.Replica.Env.Start(write, done)
}

// capture returns everything that must come from one moment. It must be called in a turn.
func (c *Catchup) capture() (s snapshot.State) {
	s.Map = c.freezeMap()
	s.Sessions = c.Replica.Machine.Export()
	s.Base = c.Replica.Log.BaseAt(c.Replica.LastApplied)
	s.Members = c.Snapshots.Members
	return s
}
