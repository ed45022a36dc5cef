package election

// sameCluster reports whether the candidate's log can be compared with this node's. The positions of
// another cluster look like ours and mean something else. An empty log belongs to no cluster yet.
func (e *Election) sameCluster(request VoteRequest) bool {
	own := e.Replica.Log.ClusterID
	return own == "" || own == request.ClusterID
}

// isForeign reports whether the candidate is known to belong to another cluster. It must not hear how
// this node's log ends: it would take that for entries which its own voters have lost, and distrust them.
func (e *Election) isForeign(request VoteRequest) bool {
	return request.ClusterID != "" && !e.sameCluster(request)
}
