package promotion

import (
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// Of describes a voter that runs in this process. The shell reads the same facts from GET /status.
func Of(r *replication.Replication) Node {
	voters := len(Voters(r))
	return Node{
		Name:     r.Self.String(),
		Cluster:  r.Log.ClusterID,
		Term:     r.Term,
		Leads:    r.Leads,
		LastTerm: r.Log.Last().Term,
		Last:     r.Log.Last().Index,
		Torn:     r.Torn,
		Voters:   voters,
		Acks:     r.Quorum(voters),

		Disk:         r.Disk,
		Replacements: r.Replacements,
	}
}

// Voters returns a voter and its voting followers.
func Voters(r *replication.Replication) []node.ID {
	voters := []node.ID{r.Self}
	for _, f := range r.VotingFollowers() {
		voters = append(voters, f.ID)
	}
	return voters
}
