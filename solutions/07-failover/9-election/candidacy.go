//go:build solution

// Package election answers: who leads next, when nobody is there to say so?
//
// In this solution, a candidacy is a value. It holds the state that matters only while a node is a
// candidate, and it is dropped afterwards. And a node sets no alarm: it remembers when it began to
// wait, and how patient it is.
package election

import (
	"errors"
	"fmt"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/internal/torn"
	"zeyrho/steps/07-failover/members"
)

// Election is the module.
type Election struct {
	Replica     *node.Replica            // this node's term and log
	Replication *replication.Replication // step 05's protocol
	Members     Members                  // the voters

	timeout    time.Duration
	leaderSeen time.Duration // when this node last knew of a leader, apart from Heard
	retired    bool
	handover   handover

	since    time.Duration // when this node began to wait for a leader
	patience time.Duration // how long it will wait
	latest   node.Term     // the latest term reported by any voter
	run      *candidacy    // nil if this node is not a candidate
}

// candidacy is a question and the voters that have said yes to it.
type candidacy struct {
	question VoteRequest
	yes      map[node.ID]members.Voter
	torn     []node.ID // those of them whose logs may have lost their ends
}

// New makes the module.
func New(r *replication.Replication, m Members, timeout, notBefore time.Duration) *Election {
	e := &Election{Replica: r.Replica, Replication: r, Members: m, timeout: timeout, leaderSeen: r.Now}
	e.resetElectionTimer()
	return e
}

func (e *Election) resetElectionTimer() {
	e.run = nil
	e.since = e.Replica.Now
	e.patience = e.timeout + time.Duration(e.Replica.Env.Rand()%uint64(e.timeout))
}

// NextCandidacy returns the term for which this node will be a candidate, and when.
func (e *Election) NextCandidacy() (node.Term, time.Duration) {
	at := max(e.since, e.Replication.Heard()) + e.patience
	if e.Replica.Full(0) {
		at += 2 * e.timeout
	}
	return max(e.Replica.Term, e.latest).Next(e.Replica.Self), at
}

// content reports whether this node wants no election.
func (e *Election) content() bool {
	return e.Replica.Leads || e.Replica.Now-max(e.leaderSeen, e.Replication.Heard()) < e.timeout
}

// Tick implements node.Module.
func (e *Election) Tick() {
	if e.Replica.Leads {
		e.doubt()
	} else if _, at := e.NextCandidacy(); e.Replica.Now >= at && !e.content() {
		e.begin(VoteRequest{PreVote: true})
	}
	e.advanceHandover()
}

// doubt makes a leader step down if a quorum no longer follows it.
func (e *Election) doubt() {
	if followed := max(e.leaderSeen, e.Replication.FollowedAt()); e.Members.Alone() || e.Replica.Now-followed <= e.timeout {
		return
	}
	e.Replication.StepDown()
	e.resetElectionTimer()
	e.patience += e.timeout // its own link may be the bad one
}

// begin begins a candidacy with a question to all voters.
func (e *Election) begin(q VoteRequest) {
	e.resetElectionTimer()
	if e.retired || !e.Members.IsVoter(e.Replica.Self, e.Replica.Disk) {
		return
	}
	q.Term, _ = e.NextCandidacy()
	q.Disk = e.Replica.Disk
	q.Last = e.Replica.Log.Last()
	q.ClusterID = e.Replica.Log.ClusterID
	if !q.PreVote {
		e.Replication.ObserveTerm(q.Term)
	}
	e.run = &candidacy{question: q, yes: map[node.ID]members.Voter{}}
	for _, v := range e.Members.Voters() {
		if v.ID != e.Replica.Self {
			e.Replication.Send(v.ID, q)
		}
	}
	e.agree(members.Voter{ID: e.Replica.Self, Disk: e.Replica.Disk}, e.Replica.Torn)
}

// agree counts a yes. With a quorum, a pre-vote becomes a vote, and a vote a term.
func (e *Election) agree(v members.Voter, isTorn bool) {
	e.run.yes[v.ID] = v
	if isTorn {
		e.run.torn = append(e.run.torn, v.ID)
	}
	var all []members.Voter
	for _, v := range e.run.yes {
		all = append(all, v)
	}
	switch q := e.run.question; {
	case !e.Members.Majority(all) || !torn.Conclusive(e.Members.Voters(), all, e.run.torn):
	case q.PreVote:
		e.begin(VoteRequest{})
	default:
		e.run = nil
		e.leaderSeen = e.Replica.Now // nobody can have followed it yet
		e.Replication.BecomeLeader(q.Term, nil)
	}
}

// Handle implements node.Module.
func (e *Election) Handle(input any) {
	m, _ := input.(node.Message)
	switch in := m.Body.(type) {
	case VoteRequest:
		answer := Vote{VoteRequest: in, Disk: e.Replica.Disk, Known: e.Replica.Term, Torn: e.Replica.Torn, Yes: e.objection(in) == nil}
		if answer.Yes && !in.PreVote {
			e.Replication.ObserveTerm(in.Term)
			e.resetElectionTimer()
		}
		e.Replication.Send(m.From, answer)
	case Vote:
		e.latest = max(e.latest, in.Known)
		if in.Yes && e.run != nil && e.run.question == in.VoteRequest && e.stillWants(in.VoteRequest) {
			e.agree(members.Voter{ID: m.From, Disk: in.Disk}, in.Torn)
		}
	case TransferRequest:
		if e.Replica.Leads && in.Term == e.Replica.Term {
			_ = e.Transfer(m.From) // if that is impossible, the other node will notice
		}
	case TimeoutNow:
		if !e.Replica.Leads && in.Term == e.Replica.Term && in.Term.Leader() == m.From && !e.Replica.Full(0) {
			e.begin(VoteRequest{Transfer: in.Term})
		}
	}
}

// stillWants reports whether a yes to q is still useful.
func (e *Election) stillWants(q VoteRequest) bool {
	if q.PreVote {
		return !e.content()
	}
	return q.Term == e.Replica.Term
}

// objection returns the reason to refuse q, or nil if there is none.
func (e *Election) objection(q VoteRequest) error {
	switch {
	case e.Replica.Log.ClusterID != "" && q.ClusterID != e.Replica.Log.ClusterID:
		return errors.New("it belongs to another cluster")
	case q.Term <= e.Replica.Term:
		return errors.New("it has already entered that term, or a later one")
	case q.Last.Before(e.Replica.Log.Last()):
		return errors.New("it may lack an acknowledged entry")
	case q.Transfer != 0 && q.Transfer >= e.Replica.Term:
		return nil // the leader is handing over
	case e.content():
		return errors.New("there is no need for an election")
	}
	return nil
}

// CandidateTerm returns the term for which this node is a candidate, or 0 if it is not one.
func (e *Election) CandidateTerm() node.Term {
	if e.run == nil {
		return 0
	}
	return e.run.question.Term
}

// Promote is for an operator who wants this node to lead.
func (e *Election) Promote() error {
	switch {
	case e.Replica.Leads:
		return fmt.Errorf("%v leads already, in term %v", e.Replica.Self, e.Replica.Term)
	case !e.Members.IsVoter(e.Replica.Self, e.Replica.Disk):
		return fmt.Errorf("%v is not a voter, so it cannot lead", e.Replica.Self)
	case !e.content():
		e.begin(VoteRequest{PreVote: true})
		return nil
	case e.Replication.Leader() == 0:
		return fmt.Errorf("%w: there may still be a leader", members.ErrTooEarly)
	}
	e.Replication.Send(e.Replication.Leader(), TransferRequest{e.Replica.Term})
	return nil
}
