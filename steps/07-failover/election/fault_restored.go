package election

import "zeyrho/steps/05-replication/node"

// Claim reports that this message may make its receiver enter the candidate's term, unless it is a pre-vote.
// Package origin, which keeps a restored cluster apart from the original, reads this claim to decide whether to deliver the message.
func (m RequestVote) Claim() node.Claim { return node.Claim{EnterTerm: !m.PreVote} }
