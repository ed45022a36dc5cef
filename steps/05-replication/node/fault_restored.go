package node

// A backup has forgotten more than a torn log has. Say n2 is copied in term 1.n1. Later it enters
// term 2.n3 and acknowledges entry 9, and then it is restored. Its epoch file is intact, and knows of
// neither. So a copy is torn, and may have lost entries of any term.

// AnyTerm is what LostIn returns for a copy: no term is later.
const AnyTerm = ^Term(0)

// Restored reports whether the disk is a copy, and the node has not caught up since.
func (s HardState) Restored() bool { return s.LostIn() == AnyTerm }

// noticeCopy writes down that the log is torn if the disk says that it is a copy: see package origin.
// A copy without an epoch file is a new disk instead.
func (r *Replica) noticeCopy() error {
	d, ok := r.disk.(interface{ IsCopy() bool })
	if !ok || !d.IsCopy() || r.Disk == 0 {
		return nil
	}
	r.Leads = false
	r.Torn = true
	r.lostIn = AnyTerm
	return r.save(r.disk)
}
