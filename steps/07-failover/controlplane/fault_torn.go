package controlplane

import (
	"slices"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/internal/eligible"
	"zeyrho/steps/07-failover/members"
)

// conclusive reports whether the candidate s, which has the votes of a quorum, is allowed to lead. That is in doubt
// if some of the votes come from servers that have lost log entries. This file works out which servers may have
// lost entries, and eligible.Conclusive makes the decision.
func (p *Plane) conclusive(s *server, mayVote func(*server) bool) bool {
	if p.config.Mode == Any {
		return true
	}
	votes, ahead := p.poll(s, mayVote)
	return eligible.Conclusive(s.Voters, votes, p.distrusted(s, ahead))
}

// poll simulates an election for the candidate s, among the servers that the function mayVote accepts. It returns
// the servers that would vote for s, and the servers that would refuse because their logs are more up to date.
func (p *Plane) poll(s *server, mayVote func(*server) bool) (votes []members.Voter, ahead []*server) {
	for _, other := range p.servers {
		if !mayVote(other) || other.foreignTo(s) {
			continue
		}
		if s.Last.Before(other.Last) {
			ahead = append(ahead, other)
		} else {
			votes = append(votes, members.Voter{ID: other.id, Disk: other.Disk})
		}
	}
	return votes, ahead
}

// distrusted returns the servers whose votes for s cannot be trusted, because they may have lost entries that s lacks.
// The parameter ahead lists the servers whose logs are more up to date than s's. The plane learns of a loss in two ways.
func (p *Plane) distrusted(s *server, ahead []*server) []node.ID {
	var doubtful []node.ID

	// First, another server's log may reveal the loss. Say the log of s ends at 8@1.n1 (entry 8, of term 1.n1),
	// and n3's ends at 9@1.n1. Only n1 writes in term 1.n1, so n1 once had entry 9 too. If n1 would still vote
	// for s, then n1 has lost entry 9, perhaps without noticing.
	for _, other := range ahead {
		author := other.Last.Term.Leader()
		doubtful = append(doubtful, author)
	}

	// Second, a server may report its own loss. Its vote still counts if s is sure to have the lost entries.
	candidateIsWhole := s.LostIn == 0 && !slices.Contains(doubtful, s.id)
	for _, other := range p.servers {
		if other.LostIn != 0 && !eligible.Covers(s.id, s.Last, candidateIsWhole, other.LostIn) {
			doubtful = append(doubtful, other.id)
		}
	}
	return doubtful
}
