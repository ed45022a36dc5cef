package guard

import "zeyrho/steps/05-replication/node"

// An operator may replace a disk, and the node then comes back empty with its old node ID. To let the leader
// notice this, every disk has a random ID, and a follower puts that ID in the header of each reply.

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

// isFromReplacedDisk reports whether the sender of the reply is running on an old disk that has since been replaced,
// and does not know that yet. It returns false if the reply has a later term than this leader's, because
// the leader must never ignore a later term.
func (g *Guard) isFromReplacedDisk(from node.ID, a reply) bool {
	return !a.Forgetful && g.replica.Replacements.Outdated(from, a.Disk) && a.Term <= g.replica.Term
}

// recordDisk adds a node.Replacement, to record that a voter now has the given disk. It reports whether it added one.
// It adds none if that disk is already on record, or if the log lists the voters' disks. Only a leader calls it.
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

// learnReplacements merges records of replaced disks into this node's own records. The parameter term is the term of
// the message that carried them. The records may show that this node is running on a disk that was replaced. In that
// case a follower treats the disk as new, and a leader records the disk as its current one.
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

// becomeNewDisk makes this node treat its outdated disk as a new one. The node keeps its log. But the log may lack
// entries that the node has acknowledged, so the flags New and Torn mark it as incomplete. The node also takes a new
// disk ID and incarnation number (g.process), so that delayed messages from before this call are recognised as old.
func (g *Guard) becomeNewDisk() {
	g.replica.Disk = g.replica.Env.Rand() | 1
	g.replica.New = true
	g.replica.MarkTorn()
	g.process = processNumber(g.replica, g.replica.Log.Last().Index)
	g.Replication.StepDown() // StepDown and beginRole both reset this node's catch-up progress, so that it catches up from scratch
	g.beginRole()
}
