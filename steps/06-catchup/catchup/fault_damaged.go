package catchup

import (
	"errors"

	"zeyrho/steps/06-catchup/snapshot"
)

// verifyOnFirstChunk checks this node's snapshot when a follower begins to fetch it. Otherwise a
// damaged snapshot would be sent, refused and sent again for ever.
func (c *Catchup) verifyOnFirstChunk(request ChunkRequest) {
	if request.Offset == 0 && !c.checking { // the ChunkRequest may be repeated while the check runs
		c.verify(snapshot.Name(request.At.Index))
	}
}

// verify reads this node's snapshot in the background. If that is damaged, the node must end,
// because the entries it covers are nowhere else on the disk.
func (c *Catchup) verify(name string) {
	c.checking = true

	var err error
	read := func() {
		_, _, err = snapshot.Read(c.Stored.disk, name)
	}
	done := func() {
		c.checking = false
		if errors.Is(err, snapshot.ErrDamaged) {
			c.Replica.Fail(err)
		}
	}
	c.Replica.Env.Start(read, done)
}
