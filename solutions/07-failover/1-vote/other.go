//go:build solution

package election

func (e *Election) vote(a VoteRequest) Vote {
	v := Vote{VoteRequest: a, Yes: e.wouldVote(a), Disk: e.Disk, Known: e.Epoch}
	if v.Yes && !a.PreVote {
		e.wait()
		e.ObserveEpoch(a.Epoch) // the promise: it is on the disk before the answer leaves
	}
	return v
}

// wouldVote reports whether the candidate deserves the vote. It changes nothing.
func (e *Election) wouldVote(a VoteRequest) bool {
	if a.ClusterID != e.Log.ClusterID {
		return false // the candidate belongs to another history
	}
	if a.Epoch <= e.Epoch {
		return false // this node has already promised that epoch or a later one
	}
	if a.Last.Before(e.Log.Last()) {
		return false // the candidate may lack an acknowledged entry
	}
	if a.Transfer == 0 || a.Transfer < e.Epoch { // the present leader is not handing over
		return !e.hasLeader()
	}
	return true
}
