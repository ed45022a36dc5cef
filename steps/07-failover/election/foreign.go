package election

// sameCluster reports whether the candidate's log can be compared with this node's. The positions of
// another cluster look like ours and mean something else. An empty log belongs to no cluster yet.
func (e *Election) sameCluster(request VoteRequest) bool {
	own := e.Replica.Log.ClusterID
	return own == "" || own == request.ClusterID
}
