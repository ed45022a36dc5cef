//go:build starter

// Package election answers: who leads next, when nobody is there to say so?
//
// So far, nobody: these nodes neither become candidates nor vote.
package election

import (
	"errors"
	"fmt"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// Election is the module. Add whatever a node has to remember.
type Election struct {
	Replica     *node.Replica            // this node's term and log
	Replication *replication.Replication // step 05's protocol
	Members     Members                  // the voters

	timeout time.Duration // how long a leader may be silent

	// handover.go and fault_slow_disk.go use these, too.
	leaderSeen time.Duration // when this node last knew of a leader
	retired    bool          // this node is about to be stopped and must not become a candidate
	handover   handover
}

// New makes the module. No milestone needs notBefore, which is for read leases: until that time, this
// node must help no new leader.
func New(r *replication.Replication, m Members, timeout, notBefore time.Duration) *Election {
	return &Election{Replica: r.Replica, Replication: r, Members: m, timeout: timeout}
}

// resetElectionTimer puts off this node's next candidacy by a random time, so that the nodes do not all
// become candidates at once: between one timeout and two, for instance. handover.go calls it when
// this node has stepped down.
func (e *Election) resetElectionTimer() {}

// Tick is called once in every turn, after all messages.
func (e *Election) Tick() {
	e.advanceHandover() // keep this call last; see handover.go
}

// Handle is called with every message for this node.
func (e *Election) Handle(input any) {
	m, _ := input.(node.Message)
	switch m.Body.(type) { // to get at the message, write: switch body := m.Body.(type)
	case VoteRequest: // another node asks for a vote
	case Vote: // another node answers
	case TransferRequest: // another node wants to take over from this leader
	case TimeoutNow: // the leader has stepped down and wants this node to be a candidate at once
	}
}

// NextCandidacy returns the term for which this node will be a candidate, and when, unless a leader speaks
// up first.
func (e *Election) NextCandidacy() (node.Term, time.Duration) {
	return e.Replica.Term.Next(e.Replica.Self), 0
}

// CandidateTerm returns the term for which this node is a candidate, or 0 if it is not one.
func (e *Election) CandidateTerm() node.Term { return 0 }

// Promote is for an operator who wants this node to lead. If there is a leader, this node asks it to
// hand over. Otherwise it becomes a candidate at once. It does not wait for the result.
func (e *Election) Promote() error {
	switch {
	case e.Replica.Leads:
		return fmt.Errorf("%v leads already, in term %v", e.Replica.Self, e.Replica.Term)
	case !e.Members.IsVoter(e.Replica.Self, e.Replica.Disk):
		return fmt.Errorf("%v is not a voter, so it cannot lead", e.Replica.Self)
	}
	return errors.New("nobody has written that yet")
}
