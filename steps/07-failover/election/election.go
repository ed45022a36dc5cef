// Package election answers: who leads next, when nobody is there to say so?
//
// A node that has not heard a leader for a while stands for election: it asks the others for
// their votes, and leads if more than half of those that count have given theirs. Two rules
// make that safe.
//
// A vote is a promise: to take nothing more from earlier epochs. It is written down before it
// is given. So when a node has the votes of a majority, the leader before finds no majority any
// more that would acknowledge anything.
//
// And a vote goes only to a log that is worth no less than one's own. What was acknowledged is
// in the logs of a majority, and two majorities have a node in common: it would not vote for a
// node that lacks it. (Raft, section 5.4.1.)
//
// The rest is for peace. Before a node stands it asks whether it would be elected, which changes
// nothing; and a node that hears a leader says no. So a bad link unseats nobody. And a leader
// that a majority does not follow any more steps down: its clients would wait. (Ongaro's thesis,
// sections 6.2 and 9.6.)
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
//   - A node that asks for votes, and not only whether it would get them, has promised the epoch
//     to itself. When it has promised a later one since, votes for it do not count.
//   - votes were given for what ask says.
type Election struct {
	*members.Members
	timeout time.Duration // how long a leader may be silent

	heard    time.Duration // when there was last known to be a leader
	due      time.Duration // when this node stands for election
	whole    time.Duration // until then, elections are for logs that are whole: see abstains
	latest   node.Epoch    // that any node has told of
	ask      VoteRequest   // what it asks for; Epoch 0: nothing
	votes    []members.Voter
	retired  bool
	transfer transfer
	pace     pace
}

// New makes the module. Until a timeout has passed there may be a leader that this node has
// promised something before it was started.
func New(m *members.Members, timeout time.Duration) *Election {
	e := &Election{Members: m, timeout: timeout, heard: m.Now, whole: m.Now + 8*timeout}
	e.wait()
	return e
}

// abstains reports whether this node leaves elections to others. If the end of its log was torn, it
// may lack what it had acknowledged: a frame that has rotted looks just like one that was never
// completed. So those elect first whose logs are whole. If they are too few, the torn log has to do.
func (e *Election) abstains() bool { return e.Torn && e.Now < e.whole && !e.Alone() }

// wait puts off the next election, for a time that is drawn. A node whose disk is full stands
// last.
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

// hasLeader reports whether this node wants no other leader: it leads, or has heard from one lately,
// or leaves the choice to others.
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
		e.due += e.timeout // its links may be what is bad, so let others stand first
	case !e.hasLeader() && e.Now >= e.due:
		e.stand(VoteRequest{PreVote: true})
	}
	e.handOver()
}

// stand asks for votes. A node that does not count could not do what a leader is for.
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

// count looks whether there are enough votes.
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
			e.Transfer(m.From) // if it cannot be, the other one will see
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
	transferred := a.Transfer != 0 && a.Transfer >= e.Epoch // else another node has led since
	v.Yes = a.Epoch > e.Epoch && a.ClusterID == e.Log.ClusterID && !a.Last.Before(e.Log.Last()) && (transferred || !e.hasLeader())
	if v.Yes && !a.PreVote {
		e.ObserveEpoch(a.Epoch)
		e.wait()
	}
	return v
}

// Next returns the epoch for which this node will stand, and when, unless it hears a leader first.
func (e *Election) Next() (node.Epoch, time.Duration) {
	return max(e.Epoch, e.latest).Next(e.Self), e.due
}

// Standing returns the epoch that this node would lead if it were elected now, or 0.
func (e *Election) Standing() node.Epoch { return e.ask.Epoch }

// Promote sees to it that this node leads: with the consent of the one that does or, if there is
// none, by an election. It must be called in a turn, and does not wait for what comes of it.
func (e *Election) Promote() error {
	e.listen()
	switch {
	case e.Leads:
		return fmt.Errorf("%v leads already, in epoch %v", e.Self, e.Epoch)
	case !e.Counts(e.Self, e.Disk):
		return fmt.Errorf("%v does not count, and so it cannot lead", e.Self)
	case e.abstains():
		return fmt.Errorf("%w: the end of its log was torn, so it leaves the election to others for a while", members.ErrTooEarly)
	case !e.hasLeader():
		e.stand(VoteRequest{PreVote: true})
	case e.Leader() == 0:
		return fmt.Errorf("%w: there was a leader a moment ago, and may be one again", members.ErrTooEarly)
	default:
		e.Send(e.Leader(), Wish{e.Epoch})
	}
	return nil
}
