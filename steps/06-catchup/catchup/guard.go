package catchup

import "zeyrho/steps/05-replication/node"

// Guard is the node.Module that wraps Catchup, and handles the faults that Raft ignores. Catchup does
// not depend on it. Each fault is handled in one place:
//
//	the disk is filling up                                 fault_full_disk.go
//	a link is so slow that chunks delay heartbeats         fault_slow_link.go
//	the snapshot on the leader's disk is corrupt           fault_damaged.go
//	a new leader lacks entries of this node's snapshot     screenOffer
type Guard struct {
	*Catchup
	attempt attempt
}

// NewGuard returns a guard around c.
func NewGuard(c *Catchup) *Guard { return &Guard{Catchup: c} }

// Tick implements node.Module. It frees disk space, and defers the next snapshot if there is no room for it.
// If there is room now but might be none later, Tick starts the snapshot early.
func (g *Guard) Tick() {
	g.abandonStaleTransfer()
	g.compactIfShortOfSpace()
	if g.due() && !g.hasSpaceToSave() {
		return
	}

	g.Catchup.Tick()
	if g.canSave() && g.isLastChanceToSave() && g.hasSpaceToSave() {
		g.startSave()
	}
}

// Handle implements node.Module.
func (g *Guard) Handle(input any) {
	m, _ := input.(node.Message)
	switch in := m.Body.(type) {
	case SnapshotOffer:
		if g.screenOffer(m.From, in) {
			g.Catchup.Handle(input)
		}
	case ChunkRequest:
		if in.SnapshotOffer == g.offer() {
			g.chunkSize = g.chunkSizeFor(in.SnapshotOffer)
			g.Catchup.Handle(input)
			g.verifyOnFirstChunk(in)
		}
	default:
		g.Catchup.Handle(input)
	}
}

// screenOffer reports whether a snapshot offer should be passed on to Catchup. It drops the offer in two cases:
//
//   - The disk has no space for the snapshot.
//   - The offered snapshot is older than this node's own, and its last entry is not in this node's log. That
//     happens if the new leader lacked committed entries when it was promoted. screenOffer then discards this
//     node's log and snapshot, so that the next offer is accepted.
func (g *Guard) screenOffer(from node.ID, o SnapshotOffer) bool {
	wouldFetch := g.fromLeader(o) && !g.checking && !g.Replica.Log.Has(o.At)
	switch {
	case !wouldFetch:
		return true
	case o.At.Index < g.Replica.Log.First()-1: // this node's snapshot conflicts with the leader's log, so discard the snapshot and the log
		g.Replication.TruncateAfter(0)
		return false
	case !g.hasSpaceToFetch(o):
		g.reportNoSpace(from, o)
		return false
	}
	return true
}
