package replication

import "zeyrho/steps/05-replication/node"

// A disk that was replaced may come back. Say the disk of n2 is not mounted at one start, so n2 begins on an
// empty directory. It catches up, and acknowledges entry 9 with n1. At its next start the old directory is
// back. That log looks whole, but it lacks entry 9, and "promote longest" would trust it and n3.
//
// So a leader records each new disk before it counts it, and every message carries those records. The new
// disk's witnesses (fault_forgotten_fence.go) have persisted them, and any majority includes a witness.
// A node that learns that its disk was replaced goes on as a new disk.
//
// In step 07 the log names each voter's disk, which does the same job.

// recordDisk records, as the leader, that a voter now has this disk. It reports whether that is news.
func (r *Replication) recordDisk(voter node.ID, disk uint64) (news bool) {
	latest := r.Replacements.Of(voter)
	if r.votersAreDisks() || latest.Disk == disk {
		return false
	}
	r.NoteReplacements(node.Replacement{Voter: voter, Disk: disk, Term: r.Term, Count: latest.Count + 1})
	return true
}

// votersAreDisks reports whether the log names the disk of each voter, as it does from step 07 on.
func (r *Replication) votersAreDisks() bool { return r.HasVotingDisk != nil }

// learnReplacements takes the records in a message of the given term.
func (r *Replication) learnReplacements(term node.Term, records node.Replacements) {
	r.NoteReplacements(records...)
	if !r.Replacements.Outdated(r.Self, r.Disk) {
		return
	}

	r.ObserveTerm(term)
	switch {
	case r.Leads: // it was promoted all the same, so its log is the cluster's
		r.recordDisk(r.Self, r.Disk)
	case !r.Replica.New:
		r.becomeNewDisk()
	}
}

// becomeNewDisk keeps the log, but no longer vouches for it. The disk and the process get new numbers, so that
// the messages in flight cannot pass for later ones.
func (r *Replication) becomeNewDisk() {
	r.Disk = r.Env.Rand() | 1
	r.Replica.New = true
	r.MarkTorn()
	r.process = processNumber(r.Replica)
	r.StepDown() // forgets how far it had caught up
}
