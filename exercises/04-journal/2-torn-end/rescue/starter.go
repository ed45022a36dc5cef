//go:build starter

package journal

// torn reports whether a bad frame can be a write that a power failure interrupted. If not, it is
// corruption, and truncating it could lose acknowledged writes.
//
// EXERCISE 4.2: two cases are left. Replace each panic with return true or return false.
func torn(lastSegment, checksumsMatch, provenSynced bool) bool {
	if !lastSegment || checksumsMatch {
		return false // a power failure tears only the last file, and it leaves no valid checksum
	}
	if provenSynced {
		// Case 1: a later frame says that the bad frame was already on the disk.
		panic("case 1 is not written yet")
	}
	// Case 2: no frame says that the bad frame was ever on the disk.
	panic("case 2 is not written yet")
}
