package election

import (
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/members"
	"zeyrho/steps/07-failover/raft"
)

// Members lists the methods of members.Members that an election uses to find out which nodes are voters.
type Members interface {
	Voters() []members.Voter              // all voters, including this node if it is one
	IsVoter(id node.ID, disk uint64) bool // whether the node with this ID is a voter, and the membership lists this disk for it
	Majority(some []members.Voter) bool   // whether the given nodes include more than half of the voters
	Alone() bool                          // whether there is at most one voter
	MeantToVote(id node.ID) bool          // whether that node is a voter, or is about to be one

	AsVoter(*replication.Follower) members.Voter // the follower's ID, and the disk ID that it sends in its replies
}

// candidacy holds the state of one round of asking for votes or pre-votes. The zero value means that no round is in progress.
type candidacy struct {
	request  RequestVote
	preVotes map[node.ID]bool   // the nodes that have granted this node a pre-vote; real votes are counted in package raft
	replaced map[node.ID]uint64 // for each node that replied from a replaced disk, the ID of its new disk
	retryAt  time.Duration      // when to start another pre-vote, if this one has had no success
}

// isOpen reports whether this node has sent a request for votes or pre-votes, and is waiting for the replies.
func (c candidacy) isOpen() bool { return c.request.Term != 0 }

// expects reports whether the reply matches this node's current request. Both must be for a vote, or both for a
// pre-vote. They must also name the same disk ID for this node, which rules out a reply to a request that the node
// sent before its disk was wiped.
func (c candidacy) expects(reply RequestVoteReply) bool {
	return reply.Request.PreVote == c.request.PreVote && reply.Request.Disk == c.request.Disk
}

// endCandidacy forgets the current request for votes or pre-votes, and the pre-votes counted so far.
func (e *Election) endCandidacy() { e.candidacy = candidacy{} }

// broadcast adds this node's disk ID and cluster ID to Raft's vote request, keeps it in e.candidacy, and sends it to the other voters.
func (e *Election) broadcast(args raft.RequestVote) {
	request := &e.candidacy.request
	request.RequestVote = args
	request.Disk = e.Replica.Disk
	request.ClusterID = e.Replica.Log.ClusterID
	for _, voter := range e.Members.Voters() {
		if voter.ID != e.Replica.Self {
			e.Replication.Send(voter.ID, *request)
		}
	}

	e.noticeReplacedDisk(e.Replica.Self, e.Replica.Disk)
	e.noticeOwnTornLog()
}

// isQuorum reports whether the given votes elect this node. They must come from a majority of the voters. A vote
// from a replaced disk never counts. A vote from a node that has lost the end of its log counts only in some
// cases: see fault.go.
func (e *Election) isQuorum(votes map[node.ID]bool) bool {
	var granted []members.Voter
	for _, voter := range e.Members.Voters() {
		if votes[voter.ID] {
			granted = append(granted, e.asReplied(voter))
		}
	}
	return e.Members.Majority(granted) && !e.reliesOnTornLog(granted)
}

// cluster implements raft.Cluster.
type cluster struct{ *Election }

func (c cluster) Broadcast(args raft.RequestVote) { c.broadcast(args) }

func (c cluster) IsMajority(votes map[node.ID]bool) bool { return c.isQuorum(votes) }

// NextCandidacy returns the term and the start time of this node's next attempt to be elected. The attempt
// happens only if the node hears from no leader before then.
func (e *Election) NextCandidacy() (node.Term, time.Duration) {
	return e.Replica.Term.Next(e.Replica.Self), e.preVoteTime()
}

// CandidateTerm returns the term that this node is trying to win with its current request for votes or pre-votes.
// It returns 0 if there is no such request, or if the term already has a leader, or if a later term has begun.
func (e *Election) CandidateTerm() node.Term {
	request, term := e.candidacy.request, e.Replica.Term
	preCandidate := request.PreVote && request.Term > term.Number()
	candidate := !request.PreVote && node.NewTerm(request.Term, 0) == term
	if !preCandidate && !candidate {
		return 0
	}
	return request.WouldLead()
}
