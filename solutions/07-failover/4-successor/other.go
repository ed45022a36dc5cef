//go:build solution

package controlplane

import (
	"slices"

	"zeyrho/steps/07-failover/members"
)

func (p *Plane) elects(s *server, mayVote func(*server) bool) bool {
	if !slices.Contains(s.Voters, members.Voter{ID: s.id, Disk: s.Disk}) {
		return false
	}
	against := slices.DeleteFunc(slices.Clone(s.Voters), func(voter members.Voter) bool {
		other := p.find(voter.ID)
		return other != nil && mayVote(other) && agrees(other, voter, s)
	})
	return p.config.Mode == Any || 2*len(against) < len(s.Voters)
}
