// Package plainraft runs step 07's package raft without package election, for the sandbox, the
// simulator and the tests of the exercises. A real node cannot use it: no step imports the harness.
//
// That leaves Figure 2 of the Raft paper. There is no pre-vote, check quorum, leader stickiness or
// handover. Like the paper, it counts a vote whatever has happened to the voter's disk. Reads are still
// confirmed by a quorum.
package plainraft

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/election"
	"zeyrho/steps/07-failover/members"
	"zeyrho/steps/07-failover/raft"
	"zeyrho/steps/07-failover/store"
)

const defaultTimeout = 500 * time.Millisecond // as in store.Config

// ErrNoHandover is the error for a request that the leader should hand over.
var ErrNoHandover = errors.New("plain Raft has no handover")

// Configure returns c for a node that runs plain Raft.
func Configure(c store.Config) store.Config {
	c.NewElector = func(n *store.Node) store.Elector {
		r := n.Catchup.Replication
		r.ConfirmReads = true
		e := &Elector{Timer: raft.NewTimer(r, cmp.Or(c.Timeout, defaultTimeout)), replication: r, members: n.Members}
		e.Raft = raft.New(r, e, e.Timer)
		return e
	}
	return c
}

// Elector implements store.Elector and raft.Cluster. It sends package election's types of message, so
// that whatever watches a cluster can read them.
type Elector struct {
	Raft  *raft.Raft
	Timer *raft.Timer

	replication *replication.Replication
	members     *members.Members
}

// Tick implements node.Module.
func (e *Elector) Tick() {
	e.Timer.Tick()
	if e.isVoter() {
		e.Raft.Tick()
	}
}

func (e *Elector) isVoter() bool { return e.members.IsVoter(e.replication.Self, e.replication.Disk) }

// Handle implements node.Module.
func (e *Elector) Handle(input any) {
	m, _ := input.(node.Message)
	switch body := m.Body.(type) {
	case election.RequestVote:
		if e.hasWon(body) {
			return
		}
		reply := e.Raft.HandleRequestVote(body.RequestVote)
		e.replication.Send(m.From, election.RequestVoteReply{Request: body, RequestVoteReply: reply})
	case election.RequestVoteReply:
		e.Raft.HandleRequestVoteReply(m.From, body.RequestVoteReply)
	}
}

// hasWon reports whether this node already follows the candidate in that term, so that its late request
// may as well be lost. Step 05 stores a term's leader in place of the vote. Raft would take that for its
// own vote, and say yes even if it had voted for another node.
func (e *Elector) hasWon(request election.RequestVote) bool {
	return request.WouldLead() == e.replication.Term
}

// Broadcast implements raft.Cluster.
func (e *Elector) Broadcast(args raft.RequestVote) {
	for _, voter := range e.members.Voters() {
		if voter.ID != e.replication.Self {
			e.replication.Send(voter.ID, election.RequestVote{RequestVote: args})
		}
	}
}

// IsMajority implements raft.Cluster.
func (e *Elector) IsMajority(votes map[node.ID]bool) bool {
	granted := slices.DeleteFunc(e.members.Voters(), func(v members.Voter) bool { return !votes[v.ID] })
	return e.members.Majority(granted)
}

// CandidateTerm returns the term that this node would lead if it won, or 0 if it is not a candidate.
func (e *Elector) CandidateTerm() node.Term {
	if e.Raft.Role() != raft.Candidate {
		return 0
	}
	return node.NewTerm(e.replication.Term.Number(), e.replication.Self)
}

// CheckTimer returns an error if this node's election timer cannot expire.
func (e *Elector) CheckTimer() error {
	switch {
	case e.replication.Leads:
		return fmt.Errorf("%v is already the leader, and a leader's timer never runs out", e.replication.Self)
	case !e.isVoter():
		return fmt.Errorf("%v is not a voter, so it starts no election", e.replication.Self)
	}
	return nil
}

// Promote implements store.Elector. It makes the election timer expire, and lets Raft notice.
func (e *Elector) Promote() error {
	if err := e.CheckTimer(); err != nil {
		return err
	}
	e.Timer.Expire()
	e.Raft.Tick()
	return nil
}

// Transfer implements store.Elector. It always fails.
func (e *Elector) Transfer(...node.ID) error { return ErrNoHandover }

// Retire implements store.Elector. Without a handover, there is nothing to wait for.
func (e *Elector) Retire(done func()) { done() }

// Refusal implements store.Elector. A leader always takes writes.
func (e *Elector) Refusal() error { return nil }
