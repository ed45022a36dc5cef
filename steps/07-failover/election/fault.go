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
// in fsync, it sent nothing, so it could get no replies. But if the sync took a whole election timeout, the
// leader must still step down, because by then the followers may be electing another leader.
//
// Package pace measures how long each sync takes, and calls ExcuseLongSync before Tick.
func (e *Election) ExcuseLongSync(took time.Duration) {
	if e.Replica.Leads && e.timeout/2 < took && took < e.timeout {
		e.leaderSeen = e.Replica.Now
	}
}

// withDiskState returns the reply with this node's disk ID, its last log position, and whether it may have
// lost entries, so that the candidate knows how far to trust the vote.
//
// A candidate from another cluster gets only the disk ID. If that candidate saw that this node's log is ahead,
// it would wrongly conclude that voters in its own cluster have lost entries, and would distrust their votes.
func (e *Election) withDiskState(reply RequestVoteReply) RequestVoteReply {
	reply.Disk = e.Replica.Disk
	foreign := reply.Request.ClusterID != "" && !e.sameCluster(reply.Request)
	if !foreign {
		reply.LastLog = e.Replica.Log.Last()
		reply.LostIn = e.Replica.LostIn()
	}
	return reply
}

// noticeReplacedDisk compares the disk ID in a node's reply with the ID that the membership lists for that node.
// If they differ, it records the new ID. A node with a new disk has forgotten its votes and its entries, so
// its vote doesn't count in this round.
func (e *Election) noticeReplacedDisk(id node.ID, disk uint64) {
	if e.Members.IsVoter(id, disk) {
		return
	}
	if e.candidacy.replaced == nil {
		e.candidacy.replaced = map[node.ID]uint64{}
	}
	e.candidacy.replaced[id] = disk
}

// asReplied returns voter, with Disk set to the disk ID in that voter's reply. The ID changes only if the
// voter's disk has been replaced.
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

// noticeOwnTornLog checks whether this node's own log may have lost acknowledged entries. If so, the vote that
// this node casts for itself is marked as untrusted.
func (e *Election) noticeOwnTornLog() {
	if e.Replica.LostIn() != 0 && !e.covers(e.Replica.LostIn()) {
		e.distrust(e.Replica.Self)
	}
}

// noticeTorn uses a voter's reply to record which nodes may have lost entries that this node lacks.
//
// The voter may report its own loss. Or the voter's log may reveal that another node has lost entries.
// Say this log ends at 8@1.n1 (entry 8, of term 1.n1), and the voter's ends at 9@1.n1. Only n1 writes in
// term 1.n1, so n1 once had entry 9 too. If n1 still votes for this node, then n1 has lost entry 9.
func (e *Election) noticeTorn(from node.ID, reply RequestVoteReply) {
	if e.Replica.Log.Last().Before(reply.LastLog) {
		e.distrust(reply.LastLog.Term.Leader())
	}
	if reply.LostIn != 0 && !e.covers(reply.LostIn) {
		e.distrust(from)
	}
}

// covers reports whether this node is sure to have every committed entry that another node may have lost.
// The parameter lostIn is the latest term in which the other node can have acknowledged the lost entries.
func (e *Election) covers(lostIn node.Term) bool {
	whole := e.Replica.LostIn() == 0 && !slices.Contains(e.torn, e.Replica.Self)
	return eligible.Covers(e.Replica.Self, e.Replica.Log.Last(), whole, lostIn)
}

// distrust marks the given node's vote as untrusted: that node may have lost entries that are missing from this
// node's log too. The mark lasts until there is a leader again.
func (e *Election) distrust(id node.ID) {
	if !slices.Contains(e.torn, id) {
		e.torn = append(e.torn, id)
	}
}
