// Package pace makes a leader hand over when its disk has become slow or full.
//
// Every write waits for the leader's disk. So the followers tell the leader how fast their disks are, and a leader
// with a much slower disk hands leadership over to one of them. This is an optimisation, not a part of Raft:
// elections are safe without it.
package pace

import (
	"fmt"
	"reflect"
	"time"

	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/election"
)

// Pace is a follower's report to the leader of how long its disk takes to sync.
type Pace struct{ Sync time.Duration }

// Describe returns the message as text, for the transcripts that tests and traces print.
func (m Pace) Describe() string { return fmt.Sprintf("my syncs take %v", m.Sync) }

// Kinds lists the types of this package's messages.
var Kinds = []reflect.Type{reflect.TypeFor[Pace]()}

// Watcher is the node.Module that measures how long this node's syncs take, and makes a slow leader hand over.
// Watcher.Tick must run just before Election.Tick.
//
// A module cannot time the sync directly. But the event loop syncs between one Tick and the next. So whenever the
// log has unsynced entries, Watcher measures the time until its next Tick.
type Watcher struct {
	replica     *node.Replica
	replication *replication.Replication
	election    *election.Election
	timeout     time.Duration // the election timeout

	turnBegan  time.Duration // when the event loop's last iteration began; 0 if it wrote nothing
	roundBegan time.Duration // when the current round of measurement began; a round lasts half an election timeout
	quickest   time.Duration // this node's quickest sync in this round; 0 if it had none

	reported   map[node.ID]time.Duration // the sync time that each follower last reported
	slowRounds int                       // how many rounds in a row found this disk slow or full
}

// The leader's disk counts as slow if its sync time is above both of these limits:
//   - timesSlower times the sync time of some follower
//   - the election timeout divided by timeoutDivisor
//
// The leader hands over once its disk has been slow for maxSlowRounds rounds of measurement in a row. A round
// lasts half an election timeout.
const (
	timesSlower    = 4
	timeoutDivisor = 25
	maxSlowRounds  = 4
)

// New returns a Watcher that hands the leadership over through e. The parameter timeout is the election timeout.
func New(e *election.Election, timeout time.Duration) *Watcher {
	return &Watcher{
		replica:     e.Replica,
		replication: e.Replication,
		election:    e,
		timeout:     timeout,
		reported:    map[node.ID]time.Duration{},
	}
}

// Handle implements node.Module. It keeps a follower's report.
func (w *Watcher) Handle(input any) {
	m, _ := input.(node.Message)
	if report, ok := m.Body.(Pace); ok {
		w.reported[m.From] = report.Sync
	}
}

// Tick implements node.Module. It times this node's syncs, in rounds of half an election timeout. At the end of a
// round it takes the round's shortest sync time. A follower reports that time to the leader. A leader compares its
// own time with the times that the followers have reported.
func (w *Watcher) Tick() {
	w.election.ExcuseLongSync(w.timeSync())

	if w.replica.Now-w.roundBegan < w.timeout/2 {
		return
	}
	quickest := w.quickest
	w.quickest = 0
	w.roundBegan = w.replica.Now

	switch {
	case w.replica.Leads:
		w.handOverIfSlowOrFull(quickest)
	case w.replication.Leader() != 0 && quickest > 0:
		w.replication.Send(w.replication.Leader(), Pace{quickest})
	}
}

// timeSync returns how long the sync in the event loop's previous iteration took, or 0 if there was none. It also
// updates w.quickest. If the current iteration is going to sync, timeSync notes when it began.
func (w *Watcher) timeSync() time.Duration {
	var took time.Duration
	if w.turnBegan > 0 {
		took = w.replica.Now - w.turnBegan
		if w.quickest == 0 || took < w.quickest {
			w.quickest = took
		}
	}

	w.turnBegan = 0
	willSync := w.replica.Log.Synced() < w.replica.Log.Last().Index
	if willSync {
		w.turnBegan = w.replica.Now
	}
	return took
}

// handOverIfSlowOrFull hands over leadership if this leader's disk is full, or has been much slower
// than a follower's for maxSlowRounds rounds.
func (w *Watcher) handOverIfSlowOrFull(ownSync time.Duration) {
	w.slowRounds++

	heirs := w.election.PossibleHeirs()
	faster := w.fasterFollowers(ownSync)
	switch {
	case w.replica.Full(0):
		// Hand over only if a quorum has disk space. Otherwise the next leader could not commit its no-op
		// entry, and so could not even answer reads.
		if w.election.Members.Majority(heirs) {
			w.election.Transfer()
		}
	case len(faster) == 0:
		w.slowRounds = 0
	case w.slowRounds >= maxSlowRounds:
		w.election.Transfer(faster...)
	}
}

// fasterFollowers returns the followers whose disks are more than timesSlower times as fast as this leader's. The
// parameter ownSync is the leader's sync time. If that time is too short to matter, the result is empty.
func (w *Watcher) fasterFollowers(ownSync time.Duration) []node.ID {
	if ownSync <= w.timeout/timeoutDivisor {
		return nil
	}

	var faster []node.ID
	for _, f := range w.replication.Followers {
		theirSync := w.reported[f.ID]
		if theirSync > 0 && ownSync > timesSlower*theirSync {
			faster = append(faster, f.ID)
		}
	}
	return faster
}
