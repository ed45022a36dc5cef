package election

import (
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/members"
)

// pace tracks how fast the disks are. A leader whose disk has become slow hands over, which makes
// every write faster. A sync is timed from the start of its turn to the start of the next.
type pace struct {
	turnBegan  time.Duration // when the last turn began; 0 if it wrote nothing
	roundBegan time.Duration // when quickest was last reported or compared
	quickest   time.Duration // this node's quickest sync in this round; 0 if it had none

	reported   map[node.ID]time.Duration // the latest report of each follower
	slowRounds int                       // how many rounds in a row found this disk slow or full
}

// A disk is slow if a sync takes more than timesSlower times as long as on another disk, and more
// than timeout/noticeable. A leader puts up with that for fewer than maxSlowRounds rounds.
const (
	timesSlower   = 4
	noticeable    = 25
	maxSlowRounds = 4
)

// record keeps a follower's report.
func (p *pace) record(from node.ID, report Pace) {
	if p.reported == nil {
		p.reported = map[node.ID]time.Duration{}
	}
	p.reported[from] = report.Sync
}

// watchDisk times this node's syncs, in rounds of half a timeout. At the end of a round it acts on
// the best time: a follower reports it, and a leader compares it with the reports.
func (e *Election) watchDisk() {
	took := e.timeSync()
	e.excuseLongSync(took)

	p := &e.pace
	if e.Replica.Now-p.roundBegan < e.timeout/2 {
		return
	}
	quickest := p.quickest
	p.quickest = 0
	p.roundBegan = e.Replica.Now

	switch {
	case e.Replica.Leads:
		e.yieldIfUnfit(quickest)
	case e.Replication.Leader() != 0 && quickest > 0:
		e.Replication.Send(e.Replication.Leader(), Pace{quickest})
	}
}

// timeSync returns how long the previous turn's sync took, or 0 if it had none. It keeps the best
// time.
func (e *Election) timeSync() time.Duration {
	p := &e.pace

	var took time.Duration
	if p.turnBegan > 0 {
		took = e.Replica.Now - p.turnBegan
		if p.quickest == 0 || took < p.quickest {
			p.quickest = took
		}
	}

	p.turnBegan = 0
	willSync := e.Replica.Log.Synced() < e.Replica.Log.Last().Index
	if willSync {
		p.turnBegan = e.Replica.Now
	}
	return took
}

// excuseLongSync gives a leader a fresh timeout after a long sync. While its disk slept, the
// followers had nothing to answer. A sync that takes a whole timeout is not excused: by then the
// followers may be electing another leader.
func (e *Election) excuseLongSync(took time.Duration) {
	if e.Replica.Leads && e.timeout/2 < took && took < e.timeout {
		e.leaderSeen = e.Replica.Now
	}
}

// yieldIfUnfit hands over if this leader's disk is full, or has been much slower than another for
// a while.
func (e *Election) yieldIfUnfit(ownSync time.Duration) {
	p := &e.pace
	p.slowRounds++

	heirs := e.possibleHeirs()
	faster := e.fasterFollowers(ownSync)
	switch {
	case e.Replica.Full(0):
		// Without a quorum that has space, the next leader could not commit its no-op entry, or
		// even answer reads.
		if e.Members.Majority(heirs) {
			e.Transfer()
		}
	case len(faster) == 0:
		p.slowRounds = 0
	case p.slowRounds >= maxSlowRounds:
		e.Transfer(faster...)
	}
}

// possibleHeirs returns the followers that could lead.
func (e *Election) possibleHeirs() []members.Voter {
	var heirs []members.Voter
	for _, f := range e.Replication.Followers {
		if e.couldLead(f) {
			heirs = append(heirs, members.Voter{ID: f.ID, Disk: f.Disk})
		}
	}
	return heirs
}

// fasterFollowers returns the followers whose disks make a sync that takes ownSync look slow.
func (e *Election) fasterFollowers(ownSync time.Duration) []node.ID {
	if ownSync <= e.timeout/noticeable {
		return nil
	}

	var faster []node.ID
	for _, f := range e.Replication.Followers {
		theirSync := e.pace.reported[f.ID]
		if theirSync > 0 && ownSync > timesSlower*theirSync {
			faster = append(faster, f.ID)
		}
	}
	return faster
}
