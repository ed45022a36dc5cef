package catchup

import "zeyrho/steps/05-replication/node"

// Claim tells package origin that an empty node would take its data from the sender.
func (SnapshotOffer) Claim() node.Claim { return node.Claim{EnterTerm: true, Backers: 1} }
