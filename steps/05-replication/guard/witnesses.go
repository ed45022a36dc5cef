package guard

import (
	"fmt"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// A node fences an old leader by persisting a later term: from then on, the node rejects that leader's messages.
// But a node with a new or restored disk has forgotten the later term. Say n2 and n3 have moved to a later term
// than the old leader n1, and then n2's disk is wiped. If n1 has not heard of its successor, n2 would accept n1 as
// leader again, and n1 and n2 would be a quorum.
//
// So a leader ignores a new disk until enough other voters have confirmed that the leader has not been replaced.
// These voters are called witnesses. A witness still has its stored term, and has answered this leader since the
// new disk appeared. The leader itself counts as a witness. Half of the voters are enough: a later term would have
// been stored on a majority, so at least one witness would know of it.
//
// Until there are enough witnesses, the new disk counts towards no quorum. The leader also does not echo the node's
// incarnation number in AppendHeader.Echo. Without that echo, the node keeps its log marked as incomplete (Torn: see
// noteProgress). The shell's command "promote longest" then does not rely on that node to know the latest term.

// mayHaveForgottenFence reports whether this node's disk is new or restored, so that the node might have forgotten
// a later term. From step 07 on, it returns false for a new disk, because a new disk cannot vote until a quorum has
// added it to the voters.
func (g *Guard) mayHaveForgottenFence() bool {
	return g.replica.Restored() || (g.replica.New && !g.logListsDisks())
}

// newcomer holds what a leader knows about a voter whose disk is new or restored. Such a voter might have
// forgotten a later term, so the leader does not count its replies at first.
type newcomer struct {
	disk        uint64        // the ID of the voter's disk; 0 until the voter has answered
	process     uint64        // an ID that changes whenever the voter restarts; needed because a restored disk may keep the previous disk's ID
	since       time.Duration // when the leader began to wait for other voters to confirm that it still leads; normally when this voter first replied after restarting
	contact     time.Duration // when the leader sent the latest message that this voter has answered
	isFirstDisk bool          // whether this is the voter's first disk in a new cluster: see expectFirstDisks
	admitted    bool          // whether the leader now counts this voter's replies
}

// expectFirstDisks is called on the node that creates a cluster. It allows each voter's first disk to be a witness,
// that is, to confirm that no later term exists. Normally a new disk cannot be a witness. But in a new cluster
// every disk is new, so there would be no witnesses except the leader.
//
// The exception is safe. A later term can only come from a failover, and a failover needs a majority of logs that are
// marked as complete. A new log gets that mark only after this node has begun to count the voter's replies. So when
// this node first hears from a voter, that voter cannot have forgotten a later term.
func (g *Guard) expectFirstDisks() {
	for _, f := range g.Replication.Followers {
		g.role.newcomers[f.ID] = newcomer{isFirstDisk: true}
	}
}

// awaitsWitnesses reports whether the leader must ignore a reply. A reply from a new or restored disk is ignored
// until enough other voters (witnesses) have confirmed that this node still leads. awaitsWitnesses also updates
// the leader's record of that disk.
func (g *Guard) awaitsWitnesses(from node.ID, a reply) bool {
	n := g.role.newcomers[from]
	if a.Disk != n.disk && a.Sent < n.contact && a.Term <= g.replica.Term {
		// This is a delayed reply from the voter's previous disk. Ignore it while the new disk is waiting for
		// witnesses. Once the new disk is admitted, isFromPreviousDisk detects such replies instead.
		return !n.admitted
	}
	f := g.voter(from)
	if f == nil || !a.Forgetful {
		delete(g.role.newcomers, from)
		return false
	}
	if !g.isForThisTerm(a) {
		// Ignore the reply, unless it carries a later term. A leader must learn of a later term even from a new disk.
		return a.Term <= g.replica.Term
	}
	if g.isFromPreviousDisk(from, a) {
		return true
	}

	if a.Process != n.process {
		isFirstDisk := n.isFirstDisk && (n.disk == 0 || n.disk == a.Disk)
		n = newcomer{disk: a.Disk, process: a.Process, since: g.replica.Now, isFirstDisk: isFirstDisk}
	}
	if !n.isFirstDisk && g.recordDisk(from, a.Disk) {
		// The leader has just recorded the new disk, and a witness must have received that record: see replaced.go.
		// So restart the wait. Answers to earlier messages no longer count.
		n.since = g.replica.Now
	}
	n.contact = max(n.contact, a.Sent)
	g.role.newcomers[from] = n
	if g.hasWitnesses(from) {
		n.admitted = true
		g.role.newcomers[from] = n
		return false
	}

	if a.Sent >= g.role.followed[from] {
		f.MatchIndex = 0 // the entries on the previous disk are gone, so stop counting them
	}
	return true
}

// hasWitnesses reports whether the leader can count the given voter's new or restored disk towards a quorum. That
// is allowed once at least half of the voters are witnesses. A witness still has its stored term, and has answered
// this leader since the new disk appeared.
//
// It is also allowed once every voter has answered since the new disk appeared, even if most voters have new disks.
// If there ever was a later leader, no remaining disk knows of it or has any of its writes, so waiting would not help.
func (g *Guard) hasWitnesses(id node.ID) bool {
	since := g.role.newcomers[id].since
	voters, followed, witnesses := 1, 1, 1 // each count starts at 1, for the leader itself
	for _, f := range g.Replication.Followers {
		if g.voter(f.ID) == nil {
			continue
		}
		voters++
		n := g.role.newcomers[f.ID]
		asNewcomer := f.ID == id || n.contact >= since
		asUsual := f.ID != id && g.role.followed[f.ID] >= since
		switch {
		case asUsual && g.Replication.IsVoter(f.ID), asNewcomer && n.isFirstDisk:
			followed++
			witnesses++
		case asUsual, asNewcomer:
			followed++
		}
	}
	return 2*witnesses >= voters || followed == voters
}

// witnessAlarm returns a warning if the leader has been ignoring a voter's new or restored disk for
// over a second. Otherwise it returns "".
func (g *Guard) witnessAlarm() string {
	for _, f := range g.Replication.Followers {
		n := g.role.newcomers[f.ID]
		if n.contact > n.since+time.Second && !g.hasWitnesses(f.ID) {
			return fmt.Sprintf("%v may have forgotten that this leader was replaced, so it is ignored until more nodes answer: "+
				"start them, with an empty directory if their disks are gone", f.ID)
		}
	}
	return ""
}

// voter returns the follower with this ID if it is a voter, even if its disk has since been replaced. Otherwise it
// returns nil.
func (g *Guard) voter(id node.ID) *replication.Follower {
	named := g.logListsDisks() && g.HasVotingDisk(id)
	if named || g.Replication.IsVoter(id) {
		return g.Replication.Follower(id)
	}
	return nil
}
