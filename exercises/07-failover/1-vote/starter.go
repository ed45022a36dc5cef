//go:build starter

package election

// answerVoteRequest answers another node's request to lead.
//
// EXERCISE 7.1: this version is polite. It says yes to everybody and thinks no more of it.
func (e *Election) answerVoteRequest(request VoteRequest) Vote {
	return Vote{VoteRequest: request, Yes: true, Disk: e.Replica.Disk, Known: e.Replica.Term}
}
