package sharding

import (
	"sync"

	"golang.org/x/sync/errgroup"

	"zeyrho/harness/judge/pairwise"
	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/util/slicesx"
)

// This file runs many trials on one cluster.

// deployment is three groups and a shard map, with a relay between any two of them.
type deployment struct {
	*relay
	groups   []*testbed.Group
	shardMap *testbed.Group
	parts    partLog

	names      *model  // it only hands out shards
	spare      []*lane // they have the most readable names, and are kept for the lanes that many trials share
	lanes      []*lane // in use
	trialCount int
	reached    []txnCase
}

// lane is a shard in each group, and the trials that have their keys there. A trial that moves shards is alone in its lane.
type lane struct {
	shards []string                  // in the order of the groups in which its trials find them
	owners map[string]*testbed.Group // where the last move was to take each
	trials []*trial
}

func startDeployment(s *testbed.Script, nodesOfMap int) *deployment {
	d := &deployment{relay: newRelay(s), names: newModel(s, taskTwoPhase)}
	d.parts.byKey, d.parts.byID = map[string]*partsOfTrial{}, map[string]*partsOfTrial{}
	d.readOther = d.readPart
	d.groups, d.shardMap = d.start(nodesOfMap, func(group string) []string { return []string{"PRIMARIES=" + d.listen(group)} })
	d.names.groups = d.groups
	const spareLanes = 12
	for range spareLanes {
		d.spare = append(d.spare, d.newLane())
	}
	s.AtEnd(d.retryAndLook)
	return d
}

// cover has run try cases until they have reached every pair of a table. run returns those that came to their moment.
func (d *deployment) cover(table txnTable, run func([]txnCase) []txnCase) {
	const mostPasses, mostInVain = 5, 2
	reachedBefore, inVain := len(d.reached), 0
	possible, missed := 0, []string(nil)
	for range mostPasses {
		if d.Over() {
			return
		}
		reached := run(table.Complete(d.Rand, d.reached))
		d.reached = append(d.reached, reached...)
		possible, missed = table.Count(d.reached)
		if len(reached) == 0 {
			inVain++
		}
		if len(missed) == 0 || inVain == mostInVain {
			break
		}
	}
	d.RecordPairs(possible, missed)
	switch {
	case len(missed) == 0:
	case !d.parts.hasAny():
		d.RecordUntested("your coordinator sends no POST /rpc/Part, so it was not held between its messages")
	case len(d.reached) == reachedBefore:
		d.Abandon("your coordinator sends again the messages that it sent for its first transaction")
	default:
		d.RecordUntested("some transactions sent fewer messages than the first, so they were not held at every one")
	}
}

func reachedCases(trials []*trial) []txnCase {
	reached := slicesx.Filter(trials, func(t *trial) bool { return t.isReached })
	return slicesx.Map(reached, func(t *trial) txnCase { return t.txnCase })
}

// newTrials returns a trial for each case, in new lanes whose shards have been brought to their groups.
func (d *deployment) newTrials(cases []txnCase) (trials []*trial) {
	const mostInLane = 128
	var shared *lane
	firstNew := len(d.lanes)
	for _, c := range cases {
		if c.rival.movesShards() {
			trials = append(trials, d.newTrial(c, d.takeLane(false)))
			continue
		}
		if shared == nil || len(shared.trials) == mostInLane {
			shared = d.takeLane(true)
		}
		trials = append(trials, d.newTrial(c, shared))
	}
	pairwise.SideBySide(mostBusy, d.lanes[firstNew:], d.placeShards)
	return trials
}

func (d *deployment) newLane() *lane {
	l := &lane{owners: map[string]*testbed.Group{}}
	for range d.groups {
		shard := d.names.unusedShard(len(d.spare)+len(d.lanes) > 0 && d.names.oneIn(5)).name
		l.shards, l.owners[shard] = append(l.shards, shard), d.groups[0]
	}
	return l
}

// takeLane puts a lane into use.
func (d *deployment) takeLane(isShared bool) (l *lane) {
	if isShared && len(d.spare) > 0 {
		l, d.spare = d.spare[0], d.spare[1:]
	} else {
		l = d.newLane()
	}
	d.lanes = append(d.lanes, l)
	return l
}

// placeShards moves a lane's shards to their groups, with the keys that must arrive by a move.
func (d *deployment) placeShards(l *lane) {
	operator := l.trials[0]
	for _, t := range l.trials {
		if t.origin == keyIsLocal {
			continue
		}
		if l.owners[l.shards[0]] == d.groups[0] { // every shard begins there, so this one must leave first
			operator.move(l.shards[0], d.groups[1])
		}
		t.writeKeys()
	}
	for i, shard := range l.shards {
		if l.owners[shard] != d.groups[i] {
			operator.move(shard, d.groups[i])
		}
	}
	for _, t := range l.trials[1:] {
		if t.origin != keyIsLocal {
			d.Tell(testbed.Line{To: d.shardMap.Name, Topic: t.topic, Text: "has moved these keys to other groups"})
		}
	}
}

// mostBusy is how many trials or lanes send requests at once. Many more would only make the store's timeouts expire.
const mostBusy = 8

// inEach calls do for all trials, a few at a time. One that waits for a lock makes way for the next, so that many
// share the store's wait for a dead coordinator.
func inEach(trials []*trial, do func(*trial)) {
	const mostUnderWay = 48
	var all errgroup.Group
	all.SetLimit(mostUnderWay)
	busy := make(chan struct{}, mostBusy)
	for _, t := range trials {
		busy <- struct{}{}
		t.makeWay = sync.OnceFunc(func() { <-busy })
		all.Go(func() error {
			defer t.makeWay()
			if !t.Over() {
				do(t)
			}
			return nil
		})
	}
	all.Wait()
}

// forceSnapshots makes the groups cut their logs. No test moves the shards of the first lane.
func (d *deployment) forceSnapshots() {
	testbed.AtOnce(len(d.groups), func(i int) { d.ForceSnapshot(d.groups[i], d.lanes[0].shards[i]+"-filler") })
}

// retryAndLook is the ending. All nodes have just been restarted.
func (d *deployment) retryAndLook() {
	pairwise.SideBySide(mostBusy, d.lanes, func(l *lane) {
		for _, t := range l.trials {
			if t.main.hasSession && t.main.answer != 0 {
				t.retry()
			}
		}
		d.lookAtLane(l)
	})
}

// lookAtLane checks every key of a lane's trials, with one list for each shard.
func (d *deployment) lookAtLane(l *lane) {
	for _, shard := range l.shards {
		a := d.Ask(l.owners[shard], testbed.List(shard))
		for _, t := range l.trials {
			if a.OK() && !hasMorePages(a) {
				t.judgeList(shard, a)
			} else {
				t.look() // it waits for a lock, and knows what else to make of a refusal
			}
		}
		d.Omit(a.Line)
	}
}
