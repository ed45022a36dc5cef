package eligible

import (
	"time"

	"zeyrho/steps/05-replication/node"
)

// A leaving node is a node that is being removed from the voters. Say the voters are n1–n4. The leader n1
// logs the removal of n4 as entry 9, and dies. Only n4 has received that entry:
//
//	n2, n3  … 8     voters n1, n2, n3, n4
//	n4      … 8 9   voters n1, n2, n3
//
// n2 and n3 each need three votes of four, but n4 refuses to vote for them, because its log is longer. So
// n4 blocks every election. That is why there is one exception to the rule that a leader is a voter: a
// leaving node that blocks the others may lead until it has committed its removal. (Ongaro's thesis,
// section 4.2.2.)
//
//  1. The leaving node stands for election only if it blocks another candidate: see Blocks. In a cluster
//     with elections, the node detects this itself, and records it in a Need. Otherwise the control plane
//     detects it.
//  2. The node needs a quorum of the voters that its own log names: here, n2 and n3. Its own vote and its
//     own copy of the log don't count.
//  3. As leader, it accepts no writes and no membership changes. It steps down once its whole log is
//     committed: see members/leaving.go.
//
// All this also holds for a voter that is being turned into a learner.

// Blocks reports whether a node that is being removed blocks a candidate. That is so if the candidate's log is less
// up to date: the node must then refuse its vote, although the candidate still counts the node as a voter. The
// parameters are the last positions of the two nodes' logs.
func Blocks(own, candidate node.Position) bool { return candidate.Before(own) }

// Need records that a leaving node (one that is being removed) should stand for election itself, because it has
// refused its vote to a candidate that needed that vote.
//
// A leaving node must not stand without this evidence. Such a node seldom hears that its removal is committed,
// because the leader stops sending to it at that moment. If a silent leader were reason enough to stand, every
// removed node would ask for votes for ever.
type Need struct {
	shownAt time.Duration // when this node last blocked a candidate; 0 if it never has
}

// Notice handles a candidate's request for a vote, and records whether this node blocks that candidate. The last
// two parameters are the candidate's cluster ID and the end of the candidate's log.
//
// Call Notice only if this node is no longer meant to vote, according to its own log. Don't call it for a voter
// whose disk was replaced. No candidate would count that voter's vote, so its refusal blocks nobody.
func (n *Need) Notice(r *node.Replica, clusterID string, last node.Position) {
	unsettled := r.CommitIndex < r.Log.Last().Index && !r.Leads // false for a leader, which needs no election to commit its own removal

	if unsettled && clusterID == r.Log.ClusterID && Blocks(r.Log.Last(), last) {
		n.shownAt = r.Now
	}
}

// needTimeouts is how long a Need stays valid, measured in election timeouts. It is long enough that this
// node's election timer is sure to fire before the Need expires.
const needTimeouts = 10

// Lasts reports whether this node should still stand for election. It should if it has blocked a candidate
// recently, and has not heard from a leader since. The parameter leaderSeen is when it last heard from a leader.
//
// The Need expires because the other nodes may have elected a leader without this node ever hearing of it. A
// candidate that is still blocked keeps asking for votes, and each request renews the Need.
func (n *Need) Lasts(now, leaderSeen, timeout time.Duration) bool {
	isRecent := now-n.shownAt < needTimeouts*timeout
	return isRecent && n.shownAt > leaderSeen
}
