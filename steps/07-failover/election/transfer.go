package election

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/members"
)

// transfer is how one leader follows another in good order: it takes no more writes, lets the
// heir have everything, steps down and tells it so. Clients that are refused meanwhile ask
// again. Nothing is lost, and nobody is left in doubt.
//
// The leader steps down before it says so. So it answers no read any more that it would answer
// because of a lease, although the heir need not wait until that is over.
type transfer struct {
	heir  node.ID // 0: none is under way
	until time.Duration
	done  []func()
}

// Transfer lets another node lead instead of this one: one of those that are named or, if none
// is, the one that has most. It must be called in a turn, and does not wait for what comes of it.
func (e *Election) Transfer(to ...node.ID) error {
	switch {
	case !e.Leads:
		return replication.NotLeader(e.Leader())
	case e.transfer.heir != 0:
		return fmt.Errorf("%w: %v is about to lead", members.ErrTooEarly, e.transfer.heir)
	}
	var best *replication.Follower
	for _, f := range e.Followers {
		if e.able(f) && (len(to) == 0 || slices.Contains(to, f.ID)) && (best == nil || f.Match > best.Match) {
			best = f
		}
	}
	if best == nil {
		return errors.New("there is no node that could lead instead")
	}
	e.transfer.heir, e.transfer.until = best.ID, e.Now+e.timeout
	e.Refuse = replication.NotLeader(0)
	return nil
}

// able says whether a follower could do what a leader is for.
func (e *Election) able(f *replication.Follower) bool {
	return e.Counts(f.ID, f.Disk) && !f.Full && e.Now-f.Contact() < e.timeout
}

// Retire is for a node that is to be stopped: if it leads, it hands over, and it does not stand
// for election any more. It must be called in a turn. When another node leads, or there is none
// that could, done is called, in a turn.
func (e *Election) Retire(done func()) {
	e.retired = true
	e.transfer.done = append(e.transfer.done, done)
	e.Transfer() // if that cannot be, there is nothing to wait for
}

// handOver does what is next in a transfer.
func (e *Election) handOver() {
	t := &e.transfer
	i := slices.IndexFunc(e.Followers, func(f *replication.Follower) bool { return f.ID == t.heir })
	last, epoch := e.Log.Last().Index, e.Epoch
	if e.Leads && i >= 0 && e.Followers[i].Match == last && e.Applied == last {
		e.StepDown()
		e.wait()
		e.Send(t.heir, TimeoutNow{epoch})
		t.until = e.Now + e.timeout
		return
	}
	if t.heir != 0 && e.Now < t.until && (e.Leads || e.Leader() == 0) {
		return // it is still under way
	}
	if t.heir != 0 {
		t.heir, e.Refuse = 0, nil
	}
	for _, done := range t.done {
		done()
	}
	t.done = nil
}

// pace is how fast the disks are. A leader whose disk has become slow lets another node lead:
// then every write is faster.
type pace struct {
	began  time.Duration // the last turn in which something was written; 0: nothing was, in the last one
	own    time.Duration // the quickest of late, up to the next turn
	since  time.Duration // when it was last told, or compared
	others map[node.ID]time.Duration
	slow   int // how often it was found to be slow, one time after another
}

// A disk is slow if another one is so many times as fast, and it takes a noticeable part of a
// time-out.
const (
	timesSlower = 4
	noticeable  = 25
)

func (p *pace) of(id node.ID, said Pace) {
	if p.others == nil {
		p.others = map[node.ID]time.Duration{}
	}
	p.others[id] = said.Sync
}

// watchDisk times this node's syncs. Twice in every timeout it acts on the best time: a follower
// reports it, and a leader compares it with the reports.
func (e *Election) watchDisk() {
	e.excuse(e.measure())
	p := &e.pace
	if e.Now-p.since < e.timeout/2 {
		return
	}
	own := p.own
	p.own, p.since = 0, e.Now
	switch {
	case e.Leads:
		e.yield(own)
	case e.Leader() != 0 && own > 0:
		e.Send(e.Leader(), Pace{own})
	}
}

// excuse gives a leader a fresh timeout after a long sync. While its disk slept, the followers had
// nothing to answer.
func (e *Election) excuse(sync time.Duration) {
	if e.Leads && e.timeout/2 < sync && sync < e.timeout {
		e.heard = e.Now
	}
}

// measure returns how long the previous turn's sync took, or 0 if it had none. It keeps the best time.
func (e *Election) measure() (took time.Duration) {
	p := &e.pace
	if p.began > 0 {
		took = e.Now - p.began
		p.own = min(took, cmp.Or(p.own, took))
	}
	p.began = 0
	if e.Log.Synced() < e.Log.Last().Index {
		p.began = e.Now
	}
	return took
}

// yield lets another node lead if the disk of this one is full, or much slower than others for some time.
func (e *Election) yield(own time.Duration) {
	p := &e.pace
	p.slow++
	var faster []node.ID
	var able []members.Voter
	for _, f := range e.Followers {
		if e.able(f) {
			able = append(able, members.Voter{ID: f.ID, Disk: f.Disk})
		}
		if other := p.others[f.ID]; other > 0 && own > timesSlower*other && own > e.timeout/noticeable {
			faster = append(faster, f.ID)
		}
	}
	switch {
	case e.Full(0):
		if e.Majority(able) { // else the next leader could not even begin, and answer reads
			e.Transfer()
		}
	case len(faster) == 0:
		p.slow = 0
	case p.slow >= 4:
		e.Transfer(faster...)
	}
}
