//go:build starter

package election

// requestVote answers another node's request to lead.
//
// EXERCISE 7.1: this version is polite. It says yes to everybody and thinks no more of it.
func (e *Election) requestVote(request VoteRequest) Vote {
	return Vote{VoteRequest: request, Yes: true, Disk: e.Replica.Disk, Known: e.Replica.Term}
}
