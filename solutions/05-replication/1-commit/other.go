//go:build solution

package replication

func (r *Replication) advanceCommitIndex() {
	followers := r.VotingFollowers()
	index := quorumIndex(r.Log.Last().Index, followers, r.Quorum(len(followers)+1))
	if r.Log.At(index).Term == r.Term {
		r.Commit(index)
	}
}

// quorumIndex tries each log's last index, and counts the logs that have got at least that far.
func quorumIndex(own uint64, followers []*Follower, quorum int) uint64 {
	indexes := []uint64{own}
	for _, f := range followers {
		indexes = append(indexes, f.MatchIndex)
	}

	var best uint64
	for _, index := range indexes {
		have := 0
		for _, other := range indexes {
			if other >= index {
				have++
			}
		}
		if have >= quorum {
			best = max(best, index)
		}
	}
	return best
}
