package election

import (
	"slices"

	"zeyrho/steps/06-catchup/snapshot"
)

// Until its removal is committed, a leaving node may have to lead: members/leaving.go says why. But
// it seldom hears of that commit, because the leader stops writing to it at that moment. If it
// became a candidate whenever it heard no leader, every removed node would ask for votes for ever.
// So it waits for proof that it is needed: a candidate that still counts on its vote.

// blocksWhileLeaving reports whether this node is leaving, and must refuse a candidate that has not
// heard of that.
func (e *Election) blocksWhileLeaving(request VoteRequest) bool {
	last := e.Replica.Log.Last()
	ahead := request.ClusterID == e.Replica.Log.ClusterID && request.Last.Before(last)
	unsettled := e.Replica.Committed < last.Index && !e.Replica.Leads // a leader is about to settle it

	// A node with a new disk is not leaving. Its vote counts for no candidate, so it blocks none.
	stays := slices.ContainsFunc(e.Members.All(), func(m snapshot.Member) bool {
		return m.ID == e.Replica.Self && m.Voter
	})
	return ahead && unsettled && !stays
}
