package origin

import (
	"errors"
	"fmt"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// Each restore from a backup begins a new line of log entries, called a history: see history.go. This file keeps
// nodes of different histories apart. A node with data admits messages only from its own history, or from empty nodes.
//
// An empty node has no history yet. It must not adopt the history of the first node that contacts it, because the
// sender may be an outdated machine that somebody has switched on again. So an empty node admits messages from any
// history, but adopts a history only when a leader begins to send it the log. An outdated machine on its own never
// sends the log. From step 07 on, it cannot win an election. In steps 05 and 06, a leader sends no entries to a new
// voter until enough voters have confirmed that it still leads.
// (docs/running.md lists the cases in which outdated machines can still lead.)
// The control plane has no log, and adopts the history that a majority of the voters report.
//
// There are two cases in which an empty node refuses messages.
//
//   - Somebody may start a copy of a backup as a test. The copy has a leader, and its log holds the addresses of the
//     original cluster's nodes. So an empty node admits a restored history only if one of the two nodes learnt the
//     other's address from a source other than the log: see Contact.
//   - Each restore skips a million terms (see package node). A node must not carry such a high term into a cluster
//     with fewer restores. So once a node has entered a term of a restored history, it refuses all histories with
//     fewer restores.

// ErrLaterTerm means that an empty node refuses a sender whose cluster may be out of date. The node has already
// entered a term of another cluster, which has been through more restores than the sender's. Admit wraps this error.
var ErrLaterTerm = errors.New("it has no data, but has entered a term of a cluster that was restored more often")

// Contact describes a batch of messages from another node.
type Contact struct {
	From    node.ID
	History string // the sender's history ID, which identifies the restore that its data comes from: see history.go

	SenderIsNamed      bool // the operator has given this node the sender's address
	AddressIsConfirmed bool // the sender learnt this node's address from the operator or directly from this node, not just from a log entry

	claim node.Claim // whether the batch's messages would make an empty node enter a term or join the sender's cluster
}

// Add adds one message to the batch that c describes. It records whether the message would make an empty node enter a term or join the sender's cluster.
func (c *Contact) Add(body any) {
	var claim node.Claim
	switch m := body.(type) {
	case replication.AppendEntries:
		claim.EnterTerm = true
		if beginsLog := m.Prev.Index == 0 && len(m.Entries) > 0; beginsLog {
			claim.Backers = 1
		}
	case interface{ Claim() node.Claim }:
		claim = m.Claim()
	}
	c.claim.EnterTerm = c.claim.EnterTerm || claim.EnterTerm
	c.claim.Backers = max(c.claim.Backers, claim.Backers)
}

// Admit returns an error if this node must refuse the batch of messages that c describes. The caller must deliver
// batches to the node in the order in which they were admitted.
func (o *Origin) Admit(c Contact) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	switch own := o.mark.history(); {
	case c.History == own || c.History == NoHistory:
		return nil
	case own == NoHistory:
		return o.admitWhileEmpty(c)
	default:
		return fmt.Errorf("they were not restored together (their histories are %q and %.40q). To keep the data that most nodes have, start the other one on an empty directory. "+
			"To restore the cluster, copy the backup again for every node, and restore all with one token", own, c.History)
	}
}

// admitWhileEmpty does the work of Admit for a node that has no data, and so no history ID yet. A batch can make
// such a node adopt the sender's history ID, or enter a term of a restored cluster. admitWhileEmpty persists
// either change in the file "origin" before it admits the batch.
func (o *Origin) admitWhileEmpty(c Contact) error {
	restores := restoresIn(c.History)
	mayBeTrial := restores > 0 && !c.SenderIsNamed && !c.AddressIsConfirmed
	switch {
	case mayBeTrial:
		return fmt.Errorf("%v was restored from a backup, and has this address only from its log, so it may be a trial copy. "+
			"If both nodes belong to one cluster, add this node to the -peers of %[1]v", c.From)
	case restores < o.mark.MinRestores:
		return fmt.Errorf("%w. Stop whichever cluster is out of date. If that is not the cluster of %v, then empty this node's directory again", ErrLaterTerm, c.From)
	case c.claim.Backers > 0:
		return o.adopt(c)
	case c.claim.EnterTerm && restores > o.mark.MinRestores:
		next := o.mark
		next.MinRestores = restores
		return o.setMark(next)
	}
	return nil
}

// adopt makes this empty node join the sender's cluster, by persisting the sender's history ID. First, enough nodes
// with that history ID must have asked this node to join: c.claim.Backers of them. Until then, adopt returns an error.
func (o *Origin) adopt(c Contact) error {
	o.backers[c.From] = c.History
	backers := 0
	for _, history := range o.backers {
		if history == c.History {
			backers++
		}
	}
	if backers < c.claim.Backers {
		return fmt.Errorf("it has no data, and waits for %d nodes of one cluster to report, but %d have", c.claim.Backers, backers)
	}
	return o.setHistory(c.History)
}
