package replication

// A write that fails ends the node, so a node stops writing shortly before its disk is full. A
// leader then refuses its clients' writes. A follower takes no entries, and says why in its AppendEntriesReply.
// Both go on answering reads.

// checkSpace notes whether this node's disk is full.
func (r *Replication) checkSpace() { r.full = r.Full(0) }

// heartbeatIfFull returns m, without its entries if there is no space for them.
func (r *Replication) heartbeatIfFull(m AppendEntries) AppendEntries {
	if r.full {
		m.Entries = nil
	}
	return m
}
