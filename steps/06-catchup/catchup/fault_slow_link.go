package catchup

// Heartbeats share a connection with snapshot chunks. On a link of 256 KiB/s, a full-size chunk delays a
// follower's heartbeats for a second. In step 07, a leader that needs this follower for its quorum then steps down,
// which cancels the transfer. The leader may be elected again, but its next transfer would fail in the same way.
//
// So the sender halves the chunk size whenever it is asked for the same snapshot in a later term.
// Real systems give snapshots a connection of their own, and limit its bandwidth.

// smallestChunk is the lower limit of the chunk size, in bytes. Sending such a chunk takes an eighth of a second on
// the slowest link that the transport supports.
const smallestChunk = 16 << 10

// attempt describes this node's latest attempt to send a snapshot: which snapshot it offered, and the chunk size
// that it used. A node keeps only one attempt, not one for each follower.
type attempt struct {
	offer SnapshotOffer
	chunk int64 // the chunk size used in this attempt, in bytes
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
