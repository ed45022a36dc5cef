package election

import "zeyrho/steps/05-replication/node"

// Claim tells package origin that a voter enters the candidate's term, unless this is a pre-vote.
func (m RequestVote) Claim() node.Claim { return node.Claim{EnterTerm: !m.PreVote} }
