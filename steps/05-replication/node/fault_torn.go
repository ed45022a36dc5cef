package node

// A journal has a torn end if its last frame is incomplete or corrupt. Step 04 truncates that frame and
// carries on. A leader cannot. Say n1 leads term 1.n1, writes x as entry 9 and sends it to n2. Then that frame
// is corrupted on the disk, and n1 truncates it at its next start. If n1 went on leading, its next write, y,
// would be 9@1.n1 as well. n2 would answer "I have that" and keep x. So a node whose log has lost its end
// stops leading and sets HardState.Torn, and persists both before the truncation removes the evidence.
//
// Torn is also set on a new disk, and on a restored one (fault_restored.go). Say n1 and n2 have
// acknowledged entry 9, and n2 is wiped. Once n2 has entries 1 to 4 again, it would look like any
// follower that lags, and an operator who compares only n2 and n3 would not know that 9 is missing.
// For a new disk, LostIn stays 0, because that disk itself has acknowledged nothing.

// lostEntries reports whether the log has lost entries. It compares the log with the hard state, which is stored
// in the file "epoch". The parameter led is true if that file says that this node was the leader of its term.
//
// Either of two signs proves a loss:
//   - The file "epoch" exists, but the journal was missing. A node always creates the journal first.
//   - The node was the leader, but the log has no entry of its term. A leader always syncs such an entry
//     before it records in "epoch" that it leads.
func (r *Replica) lostEntries(led bool) bool {
	journalGone := r.Disk != 0 && r.Log.Found.Created
	termGone := led && r.Log.Last().Term < r.Term
	return journalGone || termGone
}

// BeforeCut is called before the journal truncates an incomplete or corrupt last frame. It makes the node stop
// leading, and persists that the log has lost its end.
//
// The parameter unfinished is true if the file ends in the middle of the frame. Such a frame was never synced. A node
// sends nothing until it has synced, so no other node has heard of the frame. The node still stops leading, because
// somebody may have shortened the file by hand.
//
// If unfinished is false, the frame may have been synced and acknowledged, and only damaged later.
func (r *Replica) BeforeCut(unfinished bool) error {
	r.Leads = false
	if unfinished {
		r.lostIn = r.LostIn() // this frame was never acknowledged, so it doesn't count as a loss: keep the term of any earlier loss, or else 0
		r.Torn = true
	} else {
		r.MarkTorn()
	}
	return r.save(r.disk)
}
