package controlplane

import (
	"cmp"
	"slices"

	"zeyrho/steps/07-failover/members"
)

// choose returns a server that could become the leader of cluster c, or nil. The plane simulates an
// election, with the servers' reports as votes. Say the leader, n1, has died, n2's log ends at entry 9
// and n3's at entry 8 of the same term. Both would vote for n2, which makes two out of three. Only n3
// would vote for n3, and rightly so: n1 and n2 may have committed entry 9.
//
// If several servers would win, choose prefers the one that the plane has least recently appointed as leader, and
// then the one with the most up-to-date log. Without the first rule, the plane would keep appointing a server
// that can reach the plane but cannot reach its followers.
func (p *Plane) choose(c *cluster) *server {
	var candidates []*server
	for _, s := range p.servers {
		available := s.ClusterID == c.id && p.hears(s)
		if available && p.mayLead(s, p.hears) {
			candidates = append(candidates, s)
		}
	}

	if len(candidates) == 0 {
		return nil
	}
	if p.config.Mode == Any {
		return candidates[p.Env.Rand()%uint64(len(candidates))]
	}

	return slices.MinFunc(candidates, func(a, b *server) int {
		return cmp.Or(
			cmp.Compare(a.named, b.named),
			cmp.Compare(b.Last.Term, a.Last.Term),
			cmp.Compare(b.Last.Index, a.Last.Index),
		)
	})
}

// mayLead reports whether server s may become the leader. It must be a voter, or a node that is being removed. It
// must be able to win an election among the servers for which mayVote returns true. And the win must not depend on
// the vote of a server that may have lost entries, because s might lack those entries too.
func (p *Plane) mayLead(s *server, mayVote func(*server) bool) bool {
	wins := p.elects(s, mayVote) || p.electsLeaving(s, mayVote)
	return wins && p.conclusive(s, mayVote)
}

// elects reports whether server s would win an election. Only servers for which mayVote returns true can vote. Each
// votes for s, unless the voter's log is more up to date than the log of s. To win, s needs a majority of the
// voters in its own membership list, s.Voters. If the plane's mode is Any, s needs no votes.
func (p *Plane) elects(s *server, mayVote func(*server) bool) bool {
	isVoter := slices.Contains(s.Voters, members.Voter{ID: s.id, Disk: s.Disk})

	votes := 0
	for _, voter := range s.Voters {
		other := p.find(voter.ID)
		if other != nil && mayVote(other) && agrees(other, voter, s) {
			votes++
		}
	}
	hasQuorum := 2*votes > len(s.Voters)

	return isVoter && (hasQuorum || p.config.Mode == Any)
}

// agrees reports whether the server "other" would vote for the candidate s. The parameter voter is the entry
// for "other" in the candidate's membership list, s.Voters. The vote counts only if "other" still has the disk that this
// entry names, because a new disk has forgotten what the old one acknowledged.
//
// In a new cluster, voter.Disk may still be 0. Then s is the only real voter so far and has
// every committed entry, so there are no logs to compare.
func agrees(other *server, voter members.Voter, s *server) bool {
	if other.foreignTo(s) {
		return false
	}
	if voter.Disk == 0 {
		return true
	}

	sameDisk := other.Disk == voter.Disk
	upToDate := !s.Last.Before(other.Last)
	return sameDisk && upToDate
}
