package eligible

import (
	"time"

	"zeyrho/steps/05-replication/node"
)

// Say the voters are n1–n4, and n1 removes n4 and dies. Only n4 has stored that entry:
//
//	n2, n3  … 8     voters n1, n2, n3, n4
//	n4      … 8 9   voters n1, n2, n3
//
// n2 and n3 need three votes of four, and n4 refuses them because its log is longer. So there is one
// exception to the rule that a leader is a voter: a leaving node that blocks the others may lead, for
// as long as it takes to commit its removal. (Ongaro's thesis, section 4.2.2.)
//
//  1. It stands for election only if it blocks another candidate: see Blocks. With elections it finds
//     that out itself, and records it in a Need. With a control plane, the plane finds it out.
//  2. It needs a quorum of the voters that its log names, n2 and n3. Neither its vote nor its disk
//     counts.
//  3. It accepts no write and no change, and steps down once its log is committed: see members/leaving.go.
//
// All this also holds for a voter that is being turned into a learner.

// Blocks reports whether a leaving node must refuse its vote to a candidate that still needs it, because
// the candidate's log is less up to date. The parameters are the last positions of the two nodes' logs.
func Blocks(own, candidate node.Position) bool { return candidate.Before(own) }

// Need records that a node which is being removed (a leaving node) has blocked a candidate by refusing it a
// vote, and so should stand for election itself.
//
// A leaving node must not stand without this evidence. It seldom hears that its removal is committed,
// because the leader stops sending to it at that moment. If it became a candidate whenever it heard no
// leader, every removed node would ask for votes for ever.
type Need struct {
	shownAt time.Duration // when this node last blocked a candidate; 0 if it never has
}

// Notice records whether this node blocks a candidate that has asked for its vote. The parameters clusterID
// and last give the candidate's cluster and last log position. Call Notice only if this node's log says that
// the node is not meant to vote. Don't call it for a voter with a new disk: that vote counts for no
// candidate, so refusing it blocks nobody.
func (n *Need) Notice(r *node.Replica, clusterID string, last node.Position) {
	unsettled := r.CommitIndex < r.Log.Last().Index && !r.Leads // false for a leader, which needs no election to commit its own removal

	if unsettled && clusterID == r.Log.ClusterID && Blocks(r.Log.Last(), last) {
		n.shownAt = r.Now
	}
}

// needTimeouts is how many election timeouts a Need stays valid. That is well beyond the longest wait
// for this node's next candidacy.
const needTimeouts = 10

// Lasts reports whether this node should still stand for election: it has blocked a candidate recently, and later
// than leaderSeen, when it last heard from a leader. The Need expires because the others may have elected a leader
// without this node ever hearing of it. A candidate that is still blocked keeps asking, which renews the Need.
func (n *Need) Lasts(now, leaderSeen, timeout time.Duration) bool {
	isRecent := now-n.shownAt < needTimeouts*timeout
	return isRecent && n.shownAt > leaderSeen
}
