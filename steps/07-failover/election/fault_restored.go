package election

import "zeyrho/steps/05-replication/node"

// Claim describes the effect of a RequestVote on a node that has no data yet: the node may enter the candidate's term.
// A pre-vote has no such effect. Package origin uses the result to decide whether to deliver the message, so that
// a cluster restored from a backup never mixes with the original cluster.
func (m RequestVote) Claim() node.Claim { return node.Claim{EnterTerm: !m.PreVote} }
