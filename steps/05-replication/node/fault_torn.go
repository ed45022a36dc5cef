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

// lostEntries reports whether the log has lost entries, judging by the hard state in the file "epoch". There are two signs.
// The journal is missing, although that file is written only after the journal exists. Or the file says that this node led
// its term (the parameter led), but the log has no entry of that term, although a leader syncs one before it records that.
func (r *Replica) lostEntries(led bool) bool {
	journalGone := r.Disk != 0 && r.Log.Found.Created
	termGone := led && r.Log.Last().Term < r.Term
	return journalGone || termGone
}

// BeforeCut is called before the journal truncates an incomplete or corrupt last frame. A corrupt frame
// looks like a write that was never completed, but it may have been acknowledged, and damaged later.
//
// The parameter unfinished says that the write was never completed. Then no other node has heard of it, because a node
// sends nothing until it has synced. The node stops leading all the same, in case somebody has shortened the file.
func (r *Replica) BeforeCut(unfinished bool) error {
	r.Leads = false
	if unfinished {
		r.lostIn = r.LostIn() // an unfinished write was never acknowledged, so keep the term of any earlier loss, or else 0
		r.Torn = true
	} else {
		r.MarkTorn()
	}
	return r.save(r.disk)
}
