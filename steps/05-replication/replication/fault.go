package replication

import (
	"time"

	"zeyrho/steps/05-replication/node"
)

// Raft assumes that a disk belongs to this cluster, has room, and forgets nothing. The files that
// begin with fault are for the days on which that is false. Skip them at first: among healthy nodes
// they stop no message. This file has the checks that every message passes.

// faults is what a node knows about those faults.
type faults struct {
	full    bool    // whether this node's disk is full
	foreign node.ID // a node that leads another cluster than this disk's; 0 if none
	lost    string  // the alarm about committed entries that were cut off, or ""

	process   uint64             // the number of this process: see fault_restart.go
	processes map[node.ID]uint64 // the number in each other node's latest AppendEntriesReply

	newcomers map[node.ID]newcomer      // the voters that may have forgotten a fence: see fault_forgotten_fence.go
	followed  map[node.ID]time.Duration // when each possible witness last followed this leader
}

func newFaults(r *node.Replica) faults {
	return faults{
		process:   processNumber(r),
		processes: map[node.ID]uint64{},
		newcomers: map[node.ID]newcomer{},
		followed:  map[node.ID]time.Duration{},
	}
}

// endTerm forgets what was true only under one leader.
func (f *faults) endTerm() {
	f.foreign = 0
	clear(f.newcomers)
	clear(f.followed)
}

// withFaultChecks returns m with the fields by which the follower can notice a fault.
func (r *Replication) withFaultChecks(f *Follower, m AppendEntries) AppendEntries {
	m.ClusterID = r.Log.ClusterID
	m.PrevSum = r.prevSum(m)
	m.Process = r.process
	m.Echo = r.processes[f.ID]
	m.Replacements = r.Replacements
	return m
}

// screenAppend refuses m if the two logs cannot be compared by their positions.
func (r *Replication) screenAppend(m AppendEntries) (ack AppendEntriesReply, refused bool) {
	if r.isFromForeignLeader(m) {
		r.foreign = m.Term.Leader()
		return r.refuse(m), true
	}
	r.learnReplacements(m.Term, m.Replacements)

	// Same index and term, but another record? Then that term's leader lost the entry, and wrote again.
	at, differs := r.firstDifference(m)
	if differs && at.Term == m.Term { // that was this leader, and it must step down
		ack = r.refuse(m)
		ack.Differs = true
		return ack, true
	}
	if differs { // that was an earlier leader, and this leader's record is the one that counts
		r.ObserveTerm(m.Term)
		r.DiscardAfter(at.Index - 1)
	}
	return ack, false
}

// screenAck returns as much of a as can be believed, and whether it may be counted at all.
func (r *Replication) screenAck(from node.ID, a AppendEntriesReply) (believed AppendEntriesReply, sound bool) {
	foreignDisk := isForeign(a.ClusterID, r.Replica)
	r.setForeignFlag(from, foreignDisk)
	if foreignDisk {
		return a, false
	}

	r.learnReplacements(a.Term, a.Replacements)
	if !a.Forgetful && r.Replacements.Outdated(from, a.Disk) && a.Term <= r.Term {
		return a, false // the next AppendEntries tells it so
	}

	if r.provesOwnLogTorn(a) {
		r.StepDown()
		r.MarkTorn()
		return a, false
	}

	if r.mayPredateRestart(a) {
		a.Sent = 0 // then the answer does not prove that this leader is still followed
	}

	if r.awaitsWitnesses(from, a) {
		return a, false
	}

	r.noteFollowed(from, a)
	r.processes[from] = a.Process
	return a, true
}
