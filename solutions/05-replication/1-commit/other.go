//go:build solution

package replication

// advanceCommitIndex tries each disk's last index and counts the disks that have got at least that far.
func (r *Replication) advanceCommitIndex() {
	var disks []uint64
	for _, f := range r.Followers {
		if r.Counts(f) {
			disks = append(disks, f.MatchIndex)
		}
	}
	disks = append(disks, r.Log.Last().Index)
	for _, index := range disks {
		have := 0
		for _, other := range disks {
			if other >= index {
				have++
			}
		}
		if have >= r.Quorum(len(disks)) && r.Log.At(index).Term == r.Term {
			r.Commit(index)
		}
	}
}
