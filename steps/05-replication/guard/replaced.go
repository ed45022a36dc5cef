package guard

import "zeyrho/steps/05-replication/node"

// An operator may replace a disk, and the node comes back empty under its old name. So every disk has a
// random number, which is in the header of each reply.

// noteDisk records which disk a follower answers from, and whether that disk is full.
func (g *Guard) noteDisk(from node.ID, a reply) {
	g.updatePeer(from, func(p *Peer) {
		if a.Disk != p.Disk {
			g.Replication.Follower(from).MatchIndex = 0 // whatever was on the previous disk is gone
		}
		p.Disk = a.Disk
		p.Full = a.Full
	})
}

// isFromPreviousDisk reports whether a is a late reply from a disk that the follower no longer has.
func (g *Guard) isFromPreviousDisk(from node.ID, a reply) bool {
	f := g.Replication.Follower(from)
	return f != nil && a.Disk != g.role.peers[from].Disk && a.Sent < f.Contact()
}

// A disk that was replaced may come back. Say the disk of n2 is not mounted at one start, so n2 begins on an
// empty directory. It catches up, and acknowledges entry 9 with n1. At its next start the old directory is
// back. That log looks whole, but it lacks entry 9, and "promote longest" would trust it and n3.
//
// So a leader records each new disk before it counts it, and every message carries those records. The new
// disk's witnesses (witnesses.go) have persisted them, and any majority includes a witness.
// A node that learns that its disk was replaced goes on as a new disk.
//
// In step 07 the log names each voter's disk, which does the same job.

// isFromReplacedDisk reports whether a comes from a disk that was replaced, and doesn't know it yet. A later
// term is news all the same.
func (g *Guard) isFromReplacedDisk(from node.ID, a reply) bool {
	return !a.Forgetful && g.replica.Replacements.Outdated(from, a.Disk) && a.Term <= g.replica.Term
}

// recordDisk records, as the leader, that a voter now has this disk. It reports whether that is news.
func (g *Guard) recordDisk(voter node.ID, disk uint64) (news bool) {
	latest := g.replica.Replacements.Of(voter)
	if g.votersAreDisks() || latest.Disk == disk {
		return false
	}
	g.replica.NoteReplacements(node.Replacement{Voter: voter, Disk: disk, Term: g.replica.Term, Count: latest.Count + 1})
	return true
}

// votersAreDisks reports whether the log names the disk of each voter, as it does from step 07 on.
func (g *Guard) votersAreDisks() bool { return g.HasVotingDisk != nil }

// learnReplacements takes the records in a message of the given term.
func (g *Guard) learnReplacements(term node.Term, records node.Replacements) {
	g.replica.NoteReplacements(records...)
	if !g.replica.Replacements.Outdated(g.replica.Self, g.replica.Disk) {
		return
	}

	g.Replication.ObserveTerm(term)
	g.checkRole()
	switch {
	case g.replica.Leads: // it was promoted all the same, so its log is the cluster's
		g.recordDisk(g.replica.Self, g.replica.Disk)
	case !g.replica.New:
		g.becomeNewDisk()
	}
}

// becomeNewDisk keeps the log, but no longer vouches for it. The disk and the process get new numbers, so that
// the messages in flight cannot pass for later ones.
func (g *Guard) becomeNewDisk() {
	g.replica.Disk = g.replica.Env.Rand() | 1
	g.replica.New = true
	g.replica.MarkTorn()
	g.process = processNumber(g.replica, g.replica.Log.Last().Index)
	g.Replication.StepDown() // both forget how far the node had caught up
	g.beginRole()
}
