package guard

import (
	"fmt"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// A fence is a term on a disk, so a new or restored disk has forgotten it. Say n2 and n3 have fenced n1, and n2
// is wiped. If n1 has not heard of its successor, n2 would follow it, and the two would be a quorum.
//
// A fence is on a majority. So a leader ignores a new disk until it has witnesses: half of the
// voters, itself included, that remember their terms and have followed it since that disk appeared.
// One of them would know of any fence. Until then the new disk counts for nothing. It gets no echo
// either, so its log stays torn, and "promote longest" does not rely on it to know the latest term.

// mayHaveForgottenFence reports whether this node may once have been in a later term than its disk says.
// In step 07 a new disk does no harm: it is not a voter until a quorum has made it one.
func (g *Guard) mayHaveForgottenFence() bool {
	return g.replica.Restored() || (g.replica.New && !g.votersAreDisks())
}

// newcomer is what a leader knows about a voter that may have forgotten a fence.
type newcomer struct {
	disk     uint64        // the number of its disk; 0 until it has answered
	process  uint64        // its process, which may be all that tells a restored disk from the previous one
	since    time.Duration // when that process first answered
	contact  time.Duration // when the latest message that it answered was sent
	first    bool          // whether it is the first disk of this voter that the cluster's founder has met
	admitted bool          // whether the leader has stopped ignoring it
}

// expectFirstDisks is for the node that begins a cluster, in which every disk is new. The first
// fence needs a majority of whole logs, and only this node can make them whole. So the first disk
// that it meets of each voter has forgotten none of that fence, and can be a witness.
func (g *Guard) expectFirstDisks() {
	for _, f := range g.Replication.Followers {
		g.role.newcomers[f.ID] = newcomer{first: true}
	}
}

// awaitsWitnesses takes note of an answer, and reports whether it must be ignored for now.
func (g *Guard) awaitsWitnesses(from node.ID, a reply) bool {
	n := g.role.newcomers[from]
	if a.Disk != n.disk && a.Sent < n.contact && a.Term <= g.replica.Term {
		return !n.admitted // a late answer, from the previous disk; once the new one is admitted, isFromPreviousDisk can tell
	}
	f := g.voter(from)
	if f == nil || !a.Forgetful {
		delete(g.role.newcomers, from)
		return false
	}
	if !g.isForThisTerm(a) {
		return a.Term <= g.replica.Term // a later term is news, whoever brings it
	}
	if g.isFromPreviousDisk(from, a) {
		return true
	}

	if a.Process != n.process {
		first := n.first && (n.disk == 0 || n.disk == a.Disk)
		n = newcomer{disk: a.Disk, process: a.Process, since: g.replica.Now, first: first}
	}
	if !n.first && g.recordDisk(from, a.Disk) {
		n.since = g.replica.Now // a witness must have that record: see replaced.go
	}
	n.contact = max(n.contact, a.Sent)
	g.role.newcomers[from] = n
	if g.hasWitnesses(from) {
		n.admitted = true
		g.role.newcomers[from] = n
		return false
	}

	if a.Sent >= g.role.followed[from] {
		f.MatchIndex = 0 // whatever was on the previous disk is gone
	}
	return true
}

// hasWitnesses reports whether enough voters have followed this leader since the newcomer id appeared.
//
// If all have, that will do, even if most of their disks are new: no disk is left that knows of a later
// leader, or has one of its writes.
func (g *Guard) hasWitnesses(id node.ID) bool {
	since := g.role.newcomers[id].since
	voters, followed, witnesses := 1, 1, 1 // the leader
	for _, f := range g.Replication.Followers {
		if g.voter(f.ID) == nil {
			continue
		}
		voters++
		n := g.role.newcomers[f.ID]
		asNewcomer := f.ID == id || n.contact >= since
		asUsual := f.ID != id && g.role.followed[f.ID] >= since
		switch {
		case asUsual && g.Replication.IsVoter(f.ID), asNewcomer && n.first:
			followed++
			witnesses++
		case asUsual, asNewcomer:
			followed++
		}
	}
	return 2*witnesses >= voters || followed == voters
}

// witnessAlarm returns the alarm about a newcomer that has been ignored for a second, or "".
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

// voter returns the follower with this ID if it is a voter, whichever disk it has now. Otherwise it
// returns nil.
func (g *Guard) voter(id node.ID) *replication.Follower {
	named := g.votersAreDisks() && g.HasVotingDisk(id)
	if named || g.Replication.IsVoter(id) {
		return g.Replication.Follower(id)
	}
	return nil
}
