//go:build starter

package catchup

import "zeyrho/steps/06-catchup/snapshot"

// save makes a snapshot of the applied state. It writes the file in the background.
//
// EXERCISE 6.1: this version chooses the index first, and captures the state later.
func (c *Catchup) save() {
	s := snapshot.State{
		Base:    c.Replica.Log.BaseAt(c.Replica.Log.Last().Index),
		Members: c.Snapshots.Members,
	}

	var size int64
	var err error
	write := func() {
		s.Sessions = c.Replica.Machine.Export()
		s.Map = c.freezeMap()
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
