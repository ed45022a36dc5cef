//go:build solution

package election

func (e *Election) answerVoteRequest(request VoteRequest) Vote {
	answer := Vote{VoteRequest: request, Yes: e.wouldVote(request), Disk: e.Replica.Disk, Known: e.Replica.Term}
	if answer.Yes && !request.PreVote {
		e.resetElectionTimer()
		e.Replication.ObserveTerm(request.Term) // the new term is on the disk before the answer leaves
	}
	return answer
}

// wouldVote reports whether the candidate deserves the vote. It changes nothing.
func (e *Election) wouldVote(request VoteRequest) bool {
	if !e.sameCluster(request) {
		return false // the candidate belongs to another cluster
	}
	if request.Term <= e.Replica.Term {
		return false // this node has already entered that term or a later one
	}
	if request.Last.Before(e.Replica.Log.Last()) {
		return false // the candidate may lack an acknowledged entry
	}
	return e.isHandover(request) || !e.refusesVotes()
}
