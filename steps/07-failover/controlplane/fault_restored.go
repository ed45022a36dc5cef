package controlplane

import "zeyrho/steps/05-replication/node"

// Claim says when a control plane with an empty disk may start to serve the sender's cluster: once a majority
// of that cluster's voters have reported. Package origin enforces this.
func (r Report) Claim() node.Claim { return node.Claim{Backers: len(r.Voters)/2 + 1} }

// Claim reports that an Order may make its receiver enter a new term. Package origin, which keeps a restored
// cluster apart from the original, checks that before delivering the Order.
func (Order) Claim() node.Claim { return node.Claim{EnterTerm: true} }
