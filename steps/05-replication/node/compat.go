package node

// An epoch file from an earlier edition has 32 bytes and no Owner, and its Step may be 0. Open
// accepts it and fills in both, so the next Sync writes the file in full.

// ownerOfOldFile returns the node that wrote a file without an Owner, or 0 if there is no telling.
// Only a leader's file gives it away: whoever leads term 2.n3 is n3.
func (s HardState) ownerOfOldFile() ID {
	if !s.Leads {
		return 0
	}
	return s.Epoch.Leader()
}
