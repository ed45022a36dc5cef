package controlplane

import "zeyrho/steps/05-replication/node"

// Claim tells package origin when a control plane with an empty disk may join the sender's cluster: once a majority
// of that cluster's voters have sent a Report. Package origin refuses the Reports until then.
func (r Report) Claim() node.Claim { return node.Claim{Backers: len(r.Voters)/2 + 1} }

// Claim reports that an Order may make its receiver enter a new term. Package origin, which keeps a restored
// cluster apart from the original, reads this claim to decide whether to deliver the Order.
func (Order) Claim() node.Claim { return node.Claim{EnterTerm: true} }
