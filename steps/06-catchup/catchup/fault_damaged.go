package catchup

import (
	"errors"

	"zeyrho/steps/06-catchup/snapshot"
)

// verifyOnFirstChunk checks this node's snapshot when a follower begins to fetch it. Otherwise a
// damaged snapshot would be sent, refused and sent again for ever.
func (g *Guard) verifyOnFirstChunk(request ChunkRequest) {
	if request.Offset == 0 && !g.checking { // a ChunkRequest may be repeated, so don't start a second check while one is running
		g.verify(snapshot.Name(request.At.Index))
	}
}

// verify reads this node's snapshot in the background. If the snapshot is damaged, verify stops the node: the log
// no longer holds the entries that the snapshot replaced, so the node has no other copy of that data.
func (g *Guard) verify(name string) {
	g.checking = true

	var err error
	read := func() {
		_, _, err = snapshot.Read(g.Snapshots.disk, name)
	}
	done := func() {
		g.checking = false
		if errors.Is(err, snapshot.ErrDamaged) {
			g.Replica.Fail(err)
		}
	}
	g.Replica.Env.Start(read, done)
}
