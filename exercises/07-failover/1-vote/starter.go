//go:build starter

package election

// vote answers another node's request to lead.
//
// EXERCISE 7.1: this version is polite. It says yes to everybody and thinks no more of it.
func (e *Election) vote(a VoteRequest) Vote {
	return Vote{VoteRequest: a, Yes: true, Disk: e.Disk, Known: e.Epoch}
}
