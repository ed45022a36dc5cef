package guard

import "zeyrho/steps/05-replication/node"

// An operator may replace a disk, and the node then comes back empty with its old node ID. So that the
// leader notices, every disk has a random ID, which is in the header of each reply.

// noteDisk records which disk a follower answers from, and whether that disk is full.
func (g *Guard) noteDisk(from node.ID, a reply) {
	g.updatePeer(from, func(p *Peer) {
		if a.Disk != p.Disk {
			g.Replication.Follower(from).MatchIndex = 0 // the entries on the previous disk are gone, so stop counting them
		}
		p.Disk = a.Disk
		p.Full = a.Full
	})
}

// isFromPreviousDisk reports whether the reply is a delayed one, from a disk that the follower no longer has.
func (g *Guard) isFromPreviousDisk(from node.ID, a reply) bool {
	f := g.Replication.Follower(from)
	return f != nil && a.Disk != g.role.peers[from].Disk && a.Sent < f.Contact()
}

// A disk that was replaced may come back. Say the disk of n2 is not mounted at one start, so n2 begins
// on an empty directory. It catches up, and n1 and n2 commit entry 9. At n2's next start the old
// directory is back. Its log looks intact but lacks entry 9. If n1 now fails, the shell's command
// "promote longest" compares only the logs of n2 and n3, and entry 9 is lost.
//
// So a leader records each new disk in a node.Replacement before it counts that disk towards a quorum,
// and every message carries these records. The leader counts the disk only after at least half of the voters
// have persisted the record (see witnesses.go), so every majority includes a node that has it. A node
// that learns that its disk was replaced treats that disk as new.
//
// From step 07 on these records are not needed, because the log lists each voter's disk.

// isFromReplacedDisk reports whether the reply comes from a disk that has been replaced, and whose node doesn't know
// that yet. It returns false for a reply from a later term, because the leader must learn of that term from any disk.
func (g *Guard) isFromReplacedDisk(from node.ID, a reply) bool {
	return !a.Forgetful && g.replica.Replacements.Outdated(from, a.Disk) && a.Term <= g.replica.Term
}

// recordDisk adds a node.Replacement which says that a voter now has this disk, and reports whether one was needed. Only a leader calls it.
func (g *Guard) recordDisk(voter node.ID, disk uint64) (added bool) {
	latest := g.replica.Replacements.Of(voter)
	if g.logListsDisks() || latest.Disk == disk {
		return false
	}
	g.replica.NoteReplacements(node.Replacement{Voter: voter, Disk: disk, Term: g.replica.Term, Count: latest.Count + 1})
	return true
}

// logListsDisks reports whether the membership in the log includes each voter's disk ID, as it does from step 07 on.
func (g *Guard) logListsDisks() bool { return g.HasVotingDisk != nil }

// learnReplacements merges the records of replaced disks that arrived in a message of the given term. If they show that
// this node's own disk was replaced, a follower treats its disk as new, and a leader records its disk
// as the current one.
func (g *Guard) learnReplacements(term node.Term, records node.Replacements) {
	g.replica.NoteReplacements(records...)
	if !g.replica.Replacements.Outdated(g.replica.Self, g.replica.Disk) {
		return
	}

	g.Replication.ObserveTerm(term)
	g.checkRole()
	switch {
	case g.replica.Leads: // this node was promoted despite its outdated disk, so its log is now the cluster's log
		g.recordDisk(g.replica.Self, g.replica.Disk)
	case !g.replica.New:
		g.becomeNewDisk()
	}
}

// becomeNewDisk makes this node treat its outdated disk as a new one. It keeps the log, but sets the flags New and Torn, because
// acknowledged entries may be missing. It changes the disk ID and g.process, so that delayed messages are not taken for new ones.
func (g *Guard) becomeNewDisk() {
	g.replica.Disk = g.replica.Env.Rand() | 1
	g.replica.New = true
	g.replica.MarkTorn()
	g.process = processNumber(g.replica, g.replica.Log.Last().Index)
	g.Replication.StepDown() // StepDown and beginRole both reset this node's catch-up progress, so that it catches up from scratch
	g.beginRole()
}
