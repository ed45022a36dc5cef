package controlplane

import "zeyrho/steps/05-replication/node"

// Claim tells package origin that a new plane may work for the sender's cluster once a majority of its voters report.
func (r Report) Claim() node.Claim { return node.Claim{Backers: len(r.Voters)/2 + 1} }

// Claim tells package origin that a server enters the order's term.
func (Order) Claim() node.Claim { return node.Claim{EnterTerm: true} }
