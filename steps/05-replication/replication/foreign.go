package replication

import "zeyrho/steps/05-replication/node"

// A disk may hold the log of another cluster, say because an operator has mixed up two directories.
// Its terms and positions look like ours and mean something else, so its messages stop here, before
// any is compared. An empty disk belongs to no cluster yet.

// admitAppend passes m on, unless it comes from the leader of another cluster.
func (r *Replication) admitAppend(m Append) Ack {
	otherCluster := r.Log.ClusterID != "" && r.Log.ClusterID != m.ClusterID
	if otherCluster {
		r.foreign = m.Epoch.Leader()
		return r.Ack(m.Sent, false, node.Position{})
	}
	return timedForTerm(r.checkAppend(m), m)
}

// admitAck passes a on, unless it comes from a disk of another cluster.
func (r *Replication) admitAck(from node.ID, a Ack) {
	otherCluster := a.ClusterID != "" && a.ClusterID != r.Log.ClusterID
	for _, f := range r.Followers {
		if f.ID == from {
			f.Foreign = otherCluster
		}
	}
	if !otherCluster {
		r.checkAck(from, r.timedByThisProcess(a))
	}
}
