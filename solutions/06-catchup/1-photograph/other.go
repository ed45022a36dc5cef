//go:build solution

package catchup

import "zeyrho/steps/06-catchup/snapshot"

func (c *Catchup) save() {
	began, picture := c.Env.Now(), c.photograph()
	c.writing, c.since, c.Status.Paused = true, c.Bytes, c.Env.Now()-began
	var size int64
	var err error
	c.Env.Start(func() { size, err = snapshot.Write(c.disk, snapshot.Written, picture) }, func() {
		c.writing, c.Status.Took, c.Status.Failed = false, c.Env.Now()-began, err
		if err != nil {
			c.disk.Remove(snapshot.Written)
		} else if before := c.at.Index; c.Log.Has(picture.Position) && picture.Index > before {
			c.publish(snapshot.Written, picture.Position, size)
			c.Status.Written++
			c.compact(before)
		}
	})
}

// photograph returns everything that must come from one moment. It must be called in a turn.
func (c *Catchup) photograph() (s snapshot.State) {
	s.Map = c.Machine.Map.(Map).Freeze()
	s.Sessions = c.Machine.Export()
	s.Base = c.Log.BaseAt(c.Applied)
	s.Members = c.Members
	return s
}
