package election

import (
	"cmp"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/members"
)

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
