package catchup

// Heartbeats share a connection with snapshot chunks. On a link of 256 KiB/s, a full-size chunk delays
// them for a second. If the quorum needs that follower, a leader of step 07 steps down. It may be elected
// again, but a snapshot transfer ends with its term, so the next attempt would fail in the same way.
//
// So the sender halves its chunks whenever it is asked for the same snapshot in a later term.
// Real systems give snapshots a connection of their own, and limit its bandwidth.

// smallestChunk is the lower limit of the chunk size. Sending it takes an eighth of a second on the
// slowest link that the transport supports.
const smallestChunk = 16 << 10

// attempt records the snapshot and the chunk size of this node's latest outgoing transfer. All followers share one such record.
type attempt struct {
	offer SnapshotOffer
	chunk int64 // the size of its chunks, in bytes
}

// chunkSizeFor returns how many bytes of the snapshot o to send at a time.
func (g *Guard) chunkSizeFor(o SnapshotOffer) int64 {
	a := &g.attempt
	switch {
	case a.offer.At != o.At:
		a.chunk = pieceBytes
	case a.offer.Term != o.Term && a.chunk > smallestChunk:
		a.chunk /= 2
	}

	a.offer = o
	return a.chunk
}
