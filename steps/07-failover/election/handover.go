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

// transfer is the state of an orderly handover. The leader stops accepting writes, waits until its
// heir has the whole log, steps down and tells the heir to stand. Clients that are refused in the
// meantime retry. Nothing is lost, and no client is left in doubt.
//
// The order matters: the leader steps down before it tells the heir. From then on it answers no
// reads under its lease, so the heir need not wait for the lease to run out.
type transfer struct {
	heir  node.ID // the next leader; 0 if no transfer is under way
	until time.Duration
	done  []func()
}

// Transfer hands over to the follower that has the most of the log. If to names any nodes, it
// chooses among those. It must be called in a turn and does not wait for the outcome.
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
		return errors.New("no other node could take over")
	}
	e.transfer.heir, e.transfer.until = best.ID, e.Now+e.timeout
	e.Refuse = replication.NotLeader(0)
	return nil
}

// able reports whether f could do a leader's job.
func (e *Election) able(f *replication.Follower) bool {
	return e.Counts(f.ID, f.Disk) && !f.Full && e.Now-f.Contact() < e.timeout
}

// Retire prepares this node to be stopped. If it leads, it hands over, and it will not stand for
// election again. Once another node leads, or the handover has failed, done is called in a turn.
// Retire itself must be called in a turn.
func (e *Election) Retire(done func()) {
	e.retired = true
	e.transfer.done = append(e.transfer.done, done)
	e.Transfer() // if this fails, there is nothing to wait for
}

// handOver takes the next step of a transfer.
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

// pace tracks how fast the disks are. A leader whose disk has become slow hands over, which makes
// every write faster.
type pace struct {
	began  time.Duration // when the last turn began; 0 if it wrote nothing
	own    time.Duration // this node's quickest recent sync, timed from one turn to the next
	since  time.Duration // when own was last reported or compared
	others map[node.ID]time.Duration
	slow   int // how many comparisons in a row found this disk slow
}

// A disk is slow if a sync takes more than timesSlower times as long as on another disk, and more
// than timeout/noticeable.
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
// nothing to answer. A sync that takes a whole timeout is not excused: by then the followers may be
// electing another leader.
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

// yield hands over if this node's disk is full, or has been much slower than another for a while.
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
		if e.Majority(able) { // otherwise the next leader could not commit its mark, or even answer reads
			e.Transfer()
		}
	case len(faster) == 0:
		p.slow = 0
	case p.slow >= 4:
		e.Transfer(faster...)
	}
}
