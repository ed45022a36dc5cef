package election

import (
	"slices"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/internal/eligible"
	"zeyrho/steps/07-failover/members"
)

// Raft assumes that a disk belongs to this cluster, has free space, syncs promptly and forgets
// nothing. This file handles the disks that don't.

// sameCluster reports whether the candidate belongs to this node's cluster. Another cluster uses the same
// indexes and terms for other entries, so its logs cannot be compared with ours. A node with an empty
// log belongs to no cluster yet, and accepts any candidate.
func (e *Election) sameCluster(request RequestVote) bool {
	own := e.Replica.Log.ClusterID
	return own == "" || own == request.ClusterID
}

// delayIfFull returns how much longer this node waits before it becomes a candidate. With a full
// disk it could accept no writes, so it lets the others go first.
func (e *Election) delayIfFull() time.Duration {
	if e.Replica.Full(0) {
		return 2 * e.timeout
	}
	return 0
}

// ExcuseLongSync keeps checkQuorum from deposing a leader after a long sync. While the leader was blocked
// in fsync, it sent nothing, so it could get no replies. A sync that takes a whole timeout is not excused:
// by then the followers may be electing another leader.
// Package pace times the syncs, and calls this before Tick.
func (e *Election) ExcuseLongSync(took time.Duration) {
	if e.Replica.Leads && e.timeout/2 < took && took < e.timeout {
		e.leaderSeen = e.Replica.Now
	}
}

// withDiskState returns the reply with this node's disk ID, its last log position, and whether it may have
// lost entries, so that the candidate knows how far to trust the vote.
//
// A candidate from another cluster gets only the disk ID. If it saw that this log is ahead of its own,
// it would wrongly conclude that its own voters have lost entries, and distrust their votes.
func (e *Election) withDiskState(reply RequestVoteReply) RequestVoteReply {
	reply.Disk = e.Replica.Disk
	foreign := reply.Request.ClusterID != "" && !e.sameCluster(reply.Request)
	if !foreign {
		reply.LastLog = e.Replica.Log.Last()
		reply.LostIn = e.Replica.LostIn()
	}
	return reply
}

// noticeReplacedDisk checks whether a node's reply names the disk that the membership lists for it, and
// records any other disk. A node with a new disk has forgotten its votes and its entries, so its vote
// doesn't count in this round.
func (e *Election) noticeReplacedDisk(id node.ID, disk uint64) {
	if e.Members.IsVoter(id, disk) {
		return
	}
	if e.candidacy.replaced == nil {
		e.candidacy.replaced = map[node.ID]uint64{}
	}
	e.candidacy.replaced[id] = disk
}

// asReplied returns the given voter with the disk ID that it replied from, which is a new ID if its disk was replaced.
func (e *Election) asReplied(voter members.Voter) members.Voter {
	if disk, replaced := e.candidacy.replaced[voter.ID]; replaced {
		voter.Disk = disk
	}
	return voter
}

// reliesOnTornLog reports whether the given votes are a majority only thanks to a node whose log is torn
// (has lost its last entries). A vote promises that the candidate has every entry that the voter has
// acknowledged, and a node with a torn log cannot make that promise.
func (e *Election) reliesOnTornLog(votes []members.Voter) bool {
	return !eligible.Conclusive(e.Members.Voters(), votes, e.torn)
}

// noticeOwnTornLog makes this node distrust its vote for itself, if its own log may have lost acknowledged entries.
func (e *Election) noticeOwnTornLog() {
	if e.Replica.LostIn() != 0 && !e.covers(e.Replica.LostIn()) {
		e.distrust(e.Replica.Self)
	}
}

// noticeTorn uses a voter's reply to record which nodes may have lost entries that this node lacks.
//
// The voter may report its own loss. Or the voter's log may reveal that another node has lost entries.
// Say this log ends at 8@1.n1, and the voter's at 9@1.n1. Only n1 writes in term 1.n1, so n1 had
// entry 9 too. If n1 votes for this node all the same, it has lost that entry.
func (e *Election) noticeTorn(from node.ID, reply RequestVoteReply) {
	if e.Replica.Log.Last().Before(reply.LastLog) {
		e.distrust(reply.LastLog.Term.Leader())
	}
	if reply.LostIn != 0 && !e.covers(reply.LostIn) {
		e.distrust(from)
	}
}

// covers reports whether this node is sure to have every committed entry that another node may have lost,
// given that the other node acknowledged those entries in the term lostIn or earlier.
func (e *Election) covers(lostIn node.Term) bool {
	whole := e.Replica.LostIn() == 0 && !slices.Contains(e.torn, e.Replica.Self)
	return eligible.Covers(e.Replica.Self, e.Replica.Log.Last(), whole, lostIn)
}

// distrust records that a node may have lost entries which this node lacks. The record is kept until
// there is a leader again.
func (e *Election) distrust(id node.ID) {
	if !slices.Contains(e.torn, id) {
		e.torn = append(e.torn, id)
	}
}
