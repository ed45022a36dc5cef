package replication

import "zeyrho/steps/05-replication/node"

// A disk may hold the log of another cluster, say because an operator has mixed up two directories.
// Its terms and positions look like ours and mean something else, so its messages are stopped before
// any is compared. An empty disk belongs to no cluster yet.

// isFromForeignLeader reports whether m comes from the leader of another cluster than this disk's.
func (r *Replication) isFromForeignLeader(m AppendEntries) bool {
	return r.Log.ClusterID != "" && r.Log.ClusterID != m.ClusterID
}

// isForeign reports whether a disk with this cluster ID belongs to another cluster than r's.
func isForeign(clusterID string, r *node.Replica) bool {
	return clusterID != "" && clusterID != r.Log.ClusterID
}

// setForeignFlag records whether the follower with this ID has a disk of another cluster.
func (r *Replication) setForeignFlag(id node.ID, foreign bool) {
	for _, f := range r.Followers {
		if f.ID == id {
			f.Foreign = foreign
		}
	}
}
