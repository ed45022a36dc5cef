package guard

import (
	"fmt"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// A node fences an old leader, that is, rejects its messages from then on, by persisting a later term. A new or
// restored disk has lost that term. Say n2 and n3 have moved to a later term than the old leader n1, and n2 is
// wiped. If n1 has not heard of its successor, n2 would accept n1 as leader again, and the two would be a quorum.
//
// The later term is stored on a majority. So a leader ignores a new disk until that disk has enough witnesses. A
// witness is a voter that has not lost its term, and that has answered this leader since the new disk appeared; the
// leader is one too. If half of the voters are witnesses, one of them would know of any term that fences this leader.
//
// Until then the new disk counts towards no quorum. The leader also leaves that node's incarnation number out
// of AppendHeader.Echo, so the node's log stays marked as incomplete (Torn: see noteProgress), and the
// shell's command "promote longest" does not rely on that node to know the latest term.

// mayHaveForgottenFence reports whether this node may once have been in a later term than its disk says.
// In step 07 a new disk does no harm: it is not a voter until a quorum has made it one.
func (g *Guard) mayHaveForgottenFence() bool {
	return g.replica.Restored() || (g.replica.New && !g.logListsDisks())
}

// newcomer holds a leader's information about a voter whose disk is new or restored. Such a voter may once have
// been in a later term than its disk says.
type newcomer struct {
	disk        uint64        // the ID of the voter's disk; 0 until the voter has answered
	process     uint64        // an ID that changes whenever the voter restarts; needed because a restored disk may keep the previous disk's ID
	since       time.Duration // when the leader began to wait for other voters to confirm its term; normally this voter's first reply after a restart
	contact     time.Duration // when the latest message that it answered was sent
	isFirstDisk bool          // whether this is the voter's first disk in a new cluster: see expectFirstDisks
	admitted    bool          // whether the leader now counts this voter's replies
}

// expectFirstDisks, called on the node that creates a cluster, lets each voter's first disk be a witness, that is, confirm
// that no later term exists. Normally a new disk cannot be one, but in a new cluster every disk is new.
//
// That is safe because the first failover needs a majority of logs that are marked as complete, and a new log is
// not marked so until this node counts its replies. So the first disk that this node hears from cannot have
// forgotten a later term.
func (g *Guard) expectFirstDisks() {
	for _, f := range g.Replication.Followers {
		g.role.newcomers[f.ID] = newcomer{isFirstDisk: true}
	}
}

// awaitsWitnesses reports whether a reply must be ignored, because it comes from a new or restored
// disk, and too few other voters (witnesses) have confirmed since then that this node still leads. It
// also updates the leader's record of that disk.
func (g *Guard) awaitsWitnesses(from node.ID, a reply) bool {
	n := g.role.newcomers[from]
	if a.Disk != n.disk && a.Sent < n.contact && a.Term <= g.replica.Term {
		return !n.admitted // a delayed reply from the previous disk: ignore it, or leave that to isFromPreviousDisk once the new disk counts
	}
	f := g.voter(from)
	if f == nil || !a.Forgetful {
		delete(g.role.newcomers, from)
		return false
	}
	if !g.isForThisTerm(a) {
		return a.Term <= g.replica.Term // ignore the reply, unless it has a later term: the leader must learn of that even from a new disk
	}
	if g.isFromPreviousDisk(from, a) {
		return true
	}

	if a.Process != n.process {
		isFirstDisk := n.isFirstDisk && (n.disk == 0 || n.disk == a.Disk)
		n = newcomer{disk: a.Disk, process: a.Process, since: g.replica.Now, isFirstDisk: isFirstDisk}
	}
	if !n.isFirstDisk && g.recordDisk(from, a.Disk) {
		n.since = g.replica.Now // restart the wait, so that only voters that have received the record of the new disk count: see replaced.go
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

// hasWitnesses reports whether the leader may count the given voter's new or restored disk towards a quorum. It may if at least
// half of the voters are witnesses: they still have their stored term, and have answered this leader since that disk appeared.
//
// It also returns true if every voter has answered since the disk appeared, even if most of their disks
// are new. Then no disk is left that knows of a later leader, or has one of that leader's writes.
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
