//go:build solution

// Package election answers: who leads next, when nobody is there to say so?
//
// This solution is figure 2 of the Raft paper and no more: milestones 1 to 4. It has no pre-vote,
// and a node enters every later term that it hears of.
package election

import (
	"errors"
	"maps"
	"slices"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/members"
)

// Election is the module.
type Election struct {
	Replica     *node.Replica            // this node's term and log
	Replication *replication.Replication // step 05's protocol
	Members     Members                  // the voters

	timeout    time.Duration
	leaderSeen time.Duration
	retired    bool
	handover   handover

	deadline time.Duration          // when this node will become a candidate
	asked    node.Term              // the term that it last asked for
	votes    map[members.Voter]bool // the voters that have said yes to that term
}

// New makes the module.
func New(r *replication.Replication, m Members, timeout, notBefore time.Duration) *Election {
	e := &Election{Replica: r.Replica, Replication: r, Members: m, timeout: timeout}
	e.resetElectionTimer()
	return e
}

func (e *Election) resetElectionTimer() {
	e.deadline = e.Replica.Now + e.timeout + time.Duration(e.Replica.Env.Rand()%uint64(e.timeout))
}

// Tick implements node.Module.
func (e *Election) Tick() {
	if e.Replica.Leads || e.Replication.Heard() > e.leaderSeen {
		e.leaderSeen = max(e.leaderSeen, e.Replication.Heard())
		e.resetElectionTimer()
	}
	if e.Replica.Now >= e.deadline && e.Members.IsVoter(e.Replica.Self, e.Replica.Disk) {
		e.becomeCandidate()
	}
	e.advanceHandover()
}

func (e *Election) becomeCandidate() {
	e.resetElectionTimer()
	e.asked = e.Replica.Term.Next(e.Replica.Self)
	e.Replication.ObserveTerm(e.asked)
	for _, v := range e.Members.Voters() {
		if v.ID != e.Replica.Self {
			e.Replication.Send(v.ID, VoteRequest{Term: e.asked, Disk: e.Replica.Disk, Last: e.Replica.Log.Last(), ClusterID: e.Replica.Log.ClusterID})
		}
	}
	e.votes = map[members.Voter]bool{}
	e.count(members.Voter{ID: e.Replica.Self, Disk: e.Replica.Disk})
}

func (e *Election) count(v members.Voter) {
	e.votes[v] = true
	if e.Members.Majority(slices.Collect(maps.Keys(e.votes))) {
		e.Replication.BecomeLeader(e.asked, nil)
		e.asked = 0
	}
}

// Handle implements node.Module.
func (e *Election) Handle(input any) {
	m, _ := input.(node.Message)
	switch in := m.Body.(type) {
	case VoteRequest:
		e.Replication.ObserveTerm(in.Term)
		yes := in.Term == e.Replica.Term && !in.Last.Before(e.Replica.Log.Last())
		if yes {
			e.resetElectionTimer()
		}
		e.Replication.Send(m.From, Vote{VoteRequest: in, Yes: yes, Disk: e.Replica.Disk, Known: e.Replica.Term})
	case Vote:
		e.Replication.ObserveTerm(in.Known)
		if in.Yes && in.Term == e.CandidateTerm() {
			e.count(members.Voter{ID: m.From, Disk: in.Disk})
		}
	}
}

// NextCandidacy returns the term for which this node will be a candidate, and when.
func (e *Election) NextCandidacy() (node.Term, time.Duration) {
	return e.Replica.Term.Next(e.Replica.Self), e.deadline
}

// CandidateTerm returns the term for which this node is a candidate, or 0 if it is not one.
func (e *Election) CandidateTerm() node.Term {
	if e.asked != e.Replica.Term {
		return 0
	}
	return e.asked
}

// Promote is left for milestone 6.
func (e *Election) Promote() error { return errors.New("this election takes no orders") }
