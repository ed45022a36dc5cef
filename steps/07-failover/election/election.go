// Package election answers: who leads next, when nobody is there to say so?
//
// A node that has not heard from a leader for a while stands for election. It asks the others for
// their votes, and it leads if more than half of the disks that count vote for it. Two rules make
// that safe.
//
// First, a vote is a promise to accept nothing more from earlier epochs, and it is written down
// before it is given. So once a node has the votes of a majority, the previous leader can no longer
// find a majority to acknowledge anything.
//
// Second, a node votes only for a log that is worth no less than its own (later last epoch, then
// longer). Every acknowledged entry is in the logs of a majority, and any two majorities have a
// node in common. That node would not vote for a candidate that lacks the entry. (Raft, section
// 5.4.1.)
//
// The rest keeps the peace. Before a node stands, it asks whether it would be elected. Asking
// changes nothing, and a node that still hears from a leader says no. So a bad link unseats nobody.
// And a leader steps down when a majority no longer follows it, so that its clients are not kept
// waiting. (Ongaro's thesis, sections 6.2 and 9.6.)
package election

import (
	"fmt"
	"slices"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/members"
)

// Election is the module.
//
// Invariants:
//   - A node that asks for real votes, not pre-votes, has promised the epoch to itself. Once it has
//     promised a later epoch, those votes no longer count.
//   - Every vote in votes answers the request in ask.
type Election struct {
	*members.Members
	timeout time.Duration // how long a leader may be silent

	heard    time.Duration // when this node last knew of a leader
	due      time.Duration // when this node will stand for election
	whole    time.Duration // a node with a torn log abstains until this time
	latest   node.Epoch    // the latest epoch reported by any voter
	ask      VoteRequest   // the open request; its Epoch is 0 if there is none
	votes    []members.Voter
	retired  bool
	transfer transfer
	pace     pace
}

// New makes the module. For the first timeout the node behaves as if it had a leader: it may have
// made a promise to one just before it was restarted.
func New(m *members.Members, timeout time.Duration) *Election {
	e := &Election{Members: m, timeout: timeout, heard: m.Now, whole: m.Now + 8*timeout}
	e.wait()
	return e
}

// abstains reports whether this node leaves elections to the others. If the end of its log was
// torn, it may lack entries it had acknowledged: a frame that has rotted looks exactly like a frame
// that was never finished. So the nodes whose logs are whole get to elect first. If there are too
// few of them, the torn log will have to do.
func (e *Election) abstains() bool { return e.Torn && e.Now < e.whole && !e.Alone() }

// wait puts off this node's next candidacy by a random time. With a full disk it waits so long that
// the others stand first.
func (e *Election) wait() {
	e.due = e.Now + e.timeout + time.Duration(e.Env.Rand()%uint64(e.timeout))
	e.ask.Epoch = 0
	if e.Full(0) {
		e.due += 2 * e.timeout
	}
}

// listen puts off the next election if this node has heard from a leader since it last listened.
func (e *Election) listen() {
	if h := e.Heard(); h > e.heard {
		e.heard = h
		e.wait()
	}
}

// hasLeader reports whether this node wants no new leader: it leads, it has heard from a leader
// lately, or it abstains.
func (e *Election) hasLeader() bool {
	return e.Leads || e.Now-e.heard < e.timeout || e.abstains()
}

// Tick implements node.Module.
func (e *Election) Tick() {
	e.watchDisk()
	e.listen()
	switch {
	case e.Leads && !e.Alone() && e.Now-max(e.FollowedAt(), e.heard) > e.timeout:
		e.StepDown()
		e.wait()
		e.due += e.timeout // its own links may be at fault, so let the others stand first
	case !e.hasLeader() && e.Now >= e.due:
		e.stand(VoteRequest{PreVote: true})
	}
	e.handOver()
}

// stand asks for votes, unless this node has retired or does not count: it could not do the job.
func (e *Election) stand(a VoteRequest) {
	e.wait()
	if e.retired || !e.Counts(e.Self, e.Disk) {
		return
	}
	a.Epoch, _ = e.Next()
	a.Disk, a.Last, a.ClusterID = e.Disk, e.Log.Last(), e.Log.ClusterID
	if !a.PreVote {
		e.ObserveEpoch(a.Epoch) // the promise to itself
	}
	for _, v := range e.Voters() {
		if v.ID != e.Self {
			e.Send(v.ID, a)
		}
	}
	e.ask, e.votes = a, []members.Voter{{ID: e.Self, Disk: e.Disk}}
	e.count()
}

// count checks whether there are enough votes.
func (e *Election) count() {
	switch {
	case !e.Majority(e.votes):
	case e.ask.PreVote:
		e.stand(VoteRequest{})
	default:
		e.heard = e.Now
		e.BecomeLeader(e.ask.Epoch, nil)
		e.ask.Epoch = 0
	}
}

// Handle implements node.Module.
func (e *Election) Handle(input any) {
	m, _ := input.(node.Message)
	switch in := m.Body.(type) {
	case VoteRequest:
		e.listen()
		e.Send(m.From, e.vote(in))
	case Vote:
		e.listen()
		e.latest = max(e.latest, in.Known)
		v := members.Voter{ID: m.From, Disk: in.Disk}
		if in.Yes && in.VoteRequest == e.ask && (in.PreVote || in.Epoch == e.Epoch) && !slices.Contains(e.votes, v) {
			e.votes = append(e.votes, v)
			e.count()
		}
	case Wish:
		if in.Epoch == e.Epoch && e.Leads {
			e.Transfer(m.From) // if this fails, the sender will notice
		}
	case TimeoutNow:
		if in.Epoch == e.Epoch && !e.Leads && e.Epoch.Leader() == m.From && !e.Full(0) {
			e.stand(VoteRequest{Transfer: e.Epoch})
		}
	case Pace:
		e.pace.of(m.From, in)
	}
}

func (e *Election) vote(a VoteRequest) Vote {
	v := Vote{VoteRequest: a, Disk: e.Disk, Known: e.Epoch}
	transferred := a.Transfer != 0 && a.Transfer >= e.Epoch // otherwise another node has led since
	v.Yes = a.Epoch > e.Epoch && a.ClusterID == e.Log.ClusterID && !a.Last.Before(e.Log.Last()) && (transferred || !e.hasLeader())
	if v.Yes && !a.PreVote {
		e.ObserveEpoch(a.Epoch)
		e.wait()
	}
	return v
}

// Next returns the epoch for which this node will stand, and when, unless a leader speaks up first.
func (e *Election) Next() (node.Epoch, time.Duration) {
	return max(e.Epoch, e.latest).Next(e.Self), e.due
}

// Standing returns the epoch that this node would lead if it were elected now, or 0.
func (e *Election) Standing() node.Epoch { return e.ask.Epoch }

// Promote tries to make this node the leader: with the present leader's consent or, if there is
// none, by an election. It must be called in a turn and does not wait for the outcome.
func (e *Election) Promote() error {
	e.listen()
	switch {
	case e.Leads:
		return fmt.Errorf("%v leads already, in epoch %v", e.Self, e.Epoch)
	case !e.Counts(e.Self, e.Disk):
		return fmt.Errorf("%v does not count, so it cannot lead", e.Self)
	case e.abstains():
		return fmt.Errorf("%w: the end of its log was torn, so it leaves the election to others for a while", members.ErrTooEarly)
	case !e.hasLeader():
		e.stand(VoteRequest{PreVote: true})
	case e.Leader() == 0:
		return fmt.Errorf("%w: there was a leader a moment ago, and there may soon be one again", members.ErrTooEarly)
	default:
		e.Send(e.Leader(), Wish{e.Epoch})
	}
	return nil
}
