// Package election answers: who leads next, when nobody is there to say so?
//
// A node that has not heard from a leader for a while becomes a candidate. It asks the others for
// their votes, and it leads if a quorum votes for it: more than half of the voters. Two rules make
// that safe.
//
// First, a vote fences the previous leader. The voter accepts nothing more from earlier terms,
// and it writes that down before it answers. So once a candidate has the votes of a
// quorum, the previous leader can no longer find a quorum to acknowledge anything.
//
// Second, a node votes only for a log that is at least as up to date as its own (later last term,
// then longer). Every acknowledged entry is in the logs of a quorum, and any two quorums have a
// node in common. That node would not vote for a candidate that lacks the entry. (Raft, section
// 5.4.1.)
//
// Say n1 commits entry 9 with n2 and dies, while n3's log ends at 8. If n3 asks first, n2 refuses.
// When n2 asks, n3 enters term 2.n2 and says yes. Should n1 return, both refuse its entries.
//
// Two more rules keep the peace. A candidate first asks whether it would be elected. This pre-vote
// changes nothing at the voter, and a node that still hears from a leader says no. So a bad link
// unseats nobody. And a leader steps down when a quorum no longer follows it, so that its clients
// are not kept waiting. (Ongaro's thesis, sections 6.2 and 9.6.)
//
// To follow an election, read Tick, becomeCandidate, vote, receiveVote and countVotes. Leave
// everything about torn logs for later: it matters only if a disk has lost entries.
package election

import (
	"fmt"
	"slices"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/members"
)

// Election is the module. It embeds Members, which embeds the layers below it, so many names after
// "e." are declared elsewhere:
//
//	Voters Counts Majority Alone     07-failover/members/quorum.go
//	Leader Heard Send                05-replication/replication/replication.go
//	ObserveEpoch StepDown            05-replication/replication/replication.go
//	BecomeLeader FollowedAt          05-replication/replication/leader.go
//	Self Now Env Log Full            05-replication/node/replica.go
//	Epoch Leads Disk LostIn Promise  05-replication/node/hardstate.go
//
// No field holds the node's role. It follows from these:
//
//	role                          Leads   request.Epoch   request.PreVote
//	follower                      false   0
//	candidate, in the pre-vote    false   after Epoch     true
//	candidate, in the vote        false   Epoch           false
//	leader                        true    0
//
// Invariants:
//   - A candidate that asks for real votes, not pre-votes, has voted for itself in that term. Once
//     it has entered a later term, those votes no longer count.
//   - Every vote in votes answers request.
type Election struct {
	*members.Members
	timeout time.Duration // how long a leader may be silent

	// leaderSeen is when this node last knew of a leader. That may be the node itself: a leader
	// sets it when it is elected, and after a long sync.
	leaderSeen time.Duration
	deadline   time.Duration // when this node will become a candidate
	boundUntil time.Duration // when any lease that it granted before its start has run out

	latest  node.Epoch      // the latest term reported by any voter
	request VoteRequest     // the open request; its Epoch is 0 if there is none
	votes   []members.Voter // the voters that have said yes to request
	torn    []node.ID       // the voters that may have lost entries which this node lacks

	retired  bool // whether this node is about to be stopped
	handover handover
	pace     pace
}

// New makes the module. For the first timeout the node behaves as if it had a leader: it may have
// followed one just before it was restarted. If it granted leases then, it waits for as long as it
// promised, even if its timeout is shorter now.
func New(m *members.Members, timeout time.Duration) *Election {
	e := &Election{
		Members:    m,
		timeout:    timeout,
		leaderSeen: m.Now,
		boundUntil: m.Now + m.Promise,
	}
	e.resetTimer()
	return e
}

// Tick implements node.Module.
func (e *Election) Tick() {
	e.watchDisk()
	e.noticeLeader()

	switch {
	case e.Leads && e.lostQuorum():
		e.StepDown()
		e.resetTimer()
		e.deadline += e.timeout // its own links may be at fault, so let the others go first
	case !e.refusesVotes() && e.Now >= e.deadline:
		e.becomeCandidate(VoteRequest{PreVote: true})
	}

	e.advanceHandover()
}

// Handle implements node.Module.
func (e *Election) Handle(input any) {
	m, _ := input.(node.Message)
	switch in := m.Body.(type) {
	case VoteRequest:
		e.noticeLeader()
		answer := e.vote(in)
		answer.End = e.Log.Last()
		answer.LostIn = e.LostIn()
		answer.Torn = answer.LostIn != 0
		e.Send(m.From, answer)

	case Vote:
		e.noticeLeader()
		e.noticeTorn(m.From, in)
		e.receiveVote(m.From, in)

	case Wish:
		if e.Leads && in.Epoch == e.Epoch {
			e.Transfer(m.From) // if this fails, the sender will notice
		}

	case TimeoutNow:
		fromOurLeader := in.Epoch == e.Epoch && m.From == e.Epoch.Leader()
		if fromOurLeader && !e.Leads && !e.Full(0) {
			e.becomeCandidate(VoteRequest{Transfer: e.Epoch})
		}

	case Pace:
		e.pace.record(m.From, in)
	}
}

// resetTimer ends this node's candidacy, if it has one, and puts off the next by a random time.
// With a full disk it waits so long that the others go first.
func (e *Election) resetTimer() {
	e.request.Epoch = 0

	jitter := time.Duration(e.Env.Rand() % uint64(e.timeout))
	e.deadline = max(e.Now+e.timeout, e.boundUntil) + jitter
	if e.Full(0) {
		e.deadline += 2 * e.timeout
	}
}

// noticeLeader resets the timer if this node has heard from a leader since it last checked.
func (e *Election) noticeLeader() {
	heard := e.Heard()
	if heard > e.leaderSeen {
		e.leaderSeen = heard
		e.torn = nil
		e.resetTimer()
	}
}

// lostQuorum reports whether this leader has gone a whole timeout without a quorum following it.
func (e *Election) lostQuorum() bool {
	if e.Alone() {
		return false
	}
	followed := max(e.FollowedAt(), e.leaderSeen) // nobody has followed a new leader yet
	return e.Now-followed > e.timeout
}

// refusesVotes reports whether this node wants no new leader, not even itself: it leads, it has heard
// from a leader lately, or an earlier promise binds it.
func (e *Election) refusesVotes() bool {
	return e.Leads || e.Now-e.leaderSeen < e.timeout || e.Now < e.boundUntil
}

// becomeCandidate completes request and sends it to the other voters. A node that has retired or is
// not a voter only resets its timer: it could not do a leader's job.
func (e *Election) becomeCandidate(request VoteRequest) {
	e.resetTimer()
	if e.retired || !e.Counts(e.Self, e.Disk) {
		return
	}

	if e.LostIn() != 0 && !e.covers(e.LostIn()) {
		e.distrust(e.Self)
	}

	request.Epoch, _ = e.Next()
	request.Disk = e.Disk
	request.Last = e.Log.Last()
	request.ClusterID = e.Log.ClusterID
	if !request.PreVote {
		e.ObserveEpoch(request.Epoch) // its vote for itself
	}

	for _, voter := range e.Voters() {
		if voter.ID != e.Self {
			e.Send(voter.ID, request)
		}
	}

	e.request = request
	e.votes = []members.Voter{{ID: e.Self, Disk: e.Disk}}
	e.countVotes()
}

// vote answers a candidate.
func (e *Election) vote(request VoteRequest) Vote {
	answer := Vote{VoteRequest: request, Disk: e.Disk, Known: e.Epoch}

	laterEpoch := request.Epoch > e.Epoch
	sameCluster := request.ClusterID == e.Log.ClusterID || e.Log.ClusterID == ""
	upToDate := !request.Last.Before(e.Log.Last())
	eligible := laterEpoch && sameCluster && upToDate

	// A handover from an earlier term is void: another node has led since.
	handedOver := request.Transfer != 0 && request.Transfer >= e.Epoch

	answer.Yes = eligible && (handedOver || !e.refusesVotes())
	if answer.Yes && !request.PreVote {
		e.ObserveEpoch(request.Epoch)
		e.resetTimer()
	}
	return answer
}

// receiveVote takes a voter's answer, which may come late, or twice.
//
// Say n2 asks for votes in 2.n2, and then votes for n3 in 2.n3, which is later. A yes for 2.n2 may
// still arrive, but n2 has fenced that term itself and must not lead it.
func (e *Election) receiveVote(from node.ID, answer Vote) {
	e.latest = max(e.latest, answer.Known)
	if !answer.Yes {
		return
	}

	answersOpenRequest := answer.VoteRequest == e.request
	epochIsOver := !answer.PreVote && answer.Epoch != e.Epoch
	if !answersOpenRequest || epochIsOver {
		return
	}

	voter := members.Voter{ID: from, Disk: answer.Disk}
	if slices.Contains(e.votes, voter) {
		return
	}
	e.votes = append(e.votes, voter)
	e.countVotes()
}

// countVotes moves on if a quorum has said yes: from pre-votes to votes, and from votes to leading.
func (e *Election) countVotes() {
	if !e.Majority(e.votes) {
		return
	}
	if !members.Conclusive(e.Voters(), e.votes, e.torn) {
		return
	}
	if e.request.PreVote {
		e.becomeCandidate(VoteRequest{})
		return
	}

	e.leaderSeen = e.Now
	e.torn = nil
	e.BecomeLeader(e.request.Epoch, nil)
	e.request.Epoch = 0
}

// noticeTorn learns from an answer which nodes may have lost entries that this node lacks. Their
// votes prove nothing: see members/torn.go.
//
// The voter may say so itself. Or its log gives another node away. Say this log ends at 8@1.n1 and
// the voter's at 9@1.n1. Only n1 writes in term 1.n1, so n1 had entry 9 too. If n1 votes for this
// node all the same, it has lost that entry.
func (e *Election) noticeTorn(from node.ID, answer Vote) {
	if e.Log.Last().Before(answer.End) {
		e.distrust(answer.End.Epoch.Leader())
	}
	if answer.Torn && !e.covers(answer.LostIn) {
		e.distrust(from)
	}
}

// covers reports whether this node has every committed entry that a log can have lost in lostIn.
func (e *Election) covers(lostIn node.Epoch) bool {
	whole := e.LostIn() == 0 && !slices.Contains(e.torn, e.Self)
	return members.Covers(e.Self, e.Log.Last(), whole, lostIn)
}

func (e *Election) distrust(id node.ID) {
	if !slices.Contains(e.torn, id) {
		e.torn = append(e.torn, id)
	}
}

// Next returns the term for which this node will be a candidate, and when, unless a leader speaks
// up first.
func (e *Election) Next() (node.Epoch, time.Duration) {
	known := max(e.Epoch, e.latest)
	return known.Next(e.Self), e.deadline
}

// Standing returns the term for which this node is a candidate, or 0 if it is not one. That is the
// term it would lead if it were elected now.
func (e *Election) Standing() node.Epoch { return e.request.Epoch }

// Promote tries to make this node the leader: with the present leader's consent or, if there is
// none, by an election. It must be called in a turn and does not wait for the outcome.
func (e *Election) Promote() error {
	e.noticeLeader()

	switch {
	case e.Leads:
		return fmt.Errorf("%v leads already, in term %v", e.Self, e.Epoch)
	case !e.Counts(e.Self, e.Disk):
		return fmt.Errorf("%v is not a voter, so it cannot lead", e.Self)
	case !e.refusesVotes():
		e.becomeCandidate(VoteRequest{PreVote: true})
	case e.Leader() == 0:
		return fmt.Errorf("%w: there was a leader a moment ago, and there may soon be one again", members.ErrTooEarly)
	default:
		e.Send(e.Leader(), Wish{e.Epoch})
	}
	return nil
}
