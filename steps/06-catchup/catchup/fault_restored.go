package catchup

import "zeyrho/steps/05-replication/node"

// Claim reports that this message would make a node without data join the sender's cluster: see node.Claim.
func (SnapshotOffer) Claim() node.Claim { return node.Claim{EnterTerm: true, Backers: 1} }
