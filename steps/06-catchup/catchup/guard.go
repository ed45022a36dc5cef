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

// Tick implements node.Module. It frees disk space, defers a snapshot that doesn't fit, and starts
// one early if it might not fit later.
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

// screenOffer reports whether an offer may be passed on to Catchup. It drops the offer in two cases. In the
// first, the disk has no space for the snapshot. In the second, the offered snapshot is older than this node's
// own, and its last entry is not in this node's log. That happens after the promotion of a node that lacked
// committed entries. screenOffer then discards this node's log and snapshot, so that the next offer is accepted.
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
