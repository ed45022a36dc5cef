package election

import (
	"slices"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/internal/torn"
)

// A vote says: "You lack nothing that I have acknowledged." A node whose log has lost its end cannot
// be sure of that. A candidate keeps a list of such nodes, and package torn has the rules for
// their votes.

// withLoss adds to answer how this node's log ends and whether it has lost entries, so that the
// candidate knows how far to trust the vote.
func (e *Election) withLoss(answer Vote) Vote {
	if e.isForeign(answer.VoteRequest) {
		return answer
	}
	answer.End = e.Replica.Log.Last()
	answer.LostIn = e.Replica.LostIn()
	answer.Torn = answer.LostIn != 0
	return answer
}

// reliesOnTornLog reports whether the quorum needs a vote that proves nothing.
func (e *Election) reliesOnTornLog() bool {
	return !torn.Conclusive(e.Members.Voters(), e.votes, e.torn)
}

// noticeOwnTornLog puts a candidate on its own list, if it may have lost entries.
func (e *Election) noticeOwnTornLog() {
	if e.Replica.LostIn() != 0 && !e.covers(e.Replica.LostIn()) {
		e.distrust(e.Replica.Self)
	}
}

// noticeTorn learns from an answer which nodes may have lost entries that this node lacks.
//
// The voter may say so itself. Or its log gives another node away. Say this log ends at 8@1.n1 and
// the voter's at 9@1.n1. Only n1 writes in term 1.n1, so n1 had entry 9 too. If n1 votes for this
// node all the same, it has lost that entry.
func (e *Election) noticeTorn(from node.ID, answer Vote) {
	if e.Replica.Log.Last().Before(answer.End) {
		e.distrust(answer.End.Term.Leader())
	}
	if answer.Torn && !e.covers(answer.LostIn) {
		e.distrust(from)
	}
}

// covers reports whether this node has every committed entry that a log can have lost in lostIn.
func (e *Election) covers(lostIn node.Term) bool {
	whole := e.Replica.LostIn() == 0 && !slices.Contains(e.torn, e.Replica.Self)
	return torn.Covers(e.Replica.Self, e.Replica.Log.Last(), whole, lostIn)
}

func (e *Election) distrust(id node.ID) {
	if !slices.Contains(e.torn, id) {
		e.torn = append(e.torn, id)
	}
}

// forgetTorn empties the list, because there is a leader again.
func (e *Election) forgetTorn() { e.torn = nil }
