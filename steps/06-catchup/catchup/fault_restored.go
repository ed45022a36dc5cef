package catchup

import "zeyrho/steps/05-replication/node"

// Claim describes the effect of a SnapshotOffer on a node that has no data yet: a single offer makes that node
// join the sender's cluster. See node.Claim.
func (SnapshotOffer) Claim() node.Claim { return node.Claim{EnterTerm: true, Backers: 1} }
