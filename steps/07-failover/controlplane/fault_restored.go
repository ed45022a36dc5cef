package controlplane

import "zeyrho/steps/05-replication/node"

// Claim tells package origin how many servers must have reported before a control plane with an empty disk may
// serve the sender's cluster: a majority of that cluster's voters. Package origin enforces this.
func (r Report) Claim() node.Claim { return node.Claim{Backers: len(r.Voters)/2 + 1} }

// Claim reports that an Order may make its receiver enter a new term. Package origin, which keeps a restored
// cluster apart from the original, reads this claim to decide whether to deliver the Order.
func (Order) Claim() node.Claim { return node.Claim{EnterTerm: true} }
