// Package selfreport tells package promotion about a node that runs in this process. The shell reads
// the same facts from GET /status, and must not import step 05.
package selfreport

import (
	"zeyrho/harness/lab/promotion"
	"zeyrho/harness/util/slicesx"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// Of returns what a voter says about itself.
func Of(r *replication.Replication) promotion.Node {
	voters := len(Voters(r))
	return promotion.Node{
		Name:     r.Self.String(),
		Cluster:  r.Log.ClusterID,
		Term:     promotion.Term(r.Term),
		Leads:    r.Leads,
		LastTerm: promotion.Term(r.Log.Last().Term),
		Last:     r.Log.Last().Index,
		Torn:     r.Torn,
		Voters:   voters,
		Acks:     r.Quorum(voters),

		Disk:         r.Disk,
		Replacements: slicesx.Map(r.Replacements, replacement),
	}
}

func replacement(r node.Replacement) promotion.Replacement {
	return promotion.Replacement{Voter: uint16(r.Voter), Disk: r.Disk, Term: promotion.Term(r.Term), Count: r.Count}
}

// Voters returns a voter and its voting followers.
func Voters(r *replication.Replication) []node.ID {
	voters := []node.ID{r.Self}
	for _, f := range r.VotingFollowers() {
		voters = append(voters, f.ID)
	}
	return voters
}
