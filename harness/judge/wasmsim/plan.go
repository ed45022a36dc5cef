package wasmsim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"zeyrho/harness/rig/topology"
)

// The stages that the simulator can run, and the first that guarantees each thing.
const (
	FirstStage = 4
	LastStage  = 8

	firstReplicatedStage = 5
	firstElectionStage   = 7
	firstTxnStage        = 8
)

const (
	// faultPhaseDuration is how long the faults of a run go on.
	faultPhaseDuration = 8 * time.Second
	// recoveryLimit is how long the clients may then take to finish their work.
	recoveryLimit = 30 * time.Second
)

// Job describes one run completely, given the program.
type Job struct {
	Stage     int
	Challenge string // "" for none; a challenge needs the last stage
	Part      string // "" for none; a part needs the last stage too
	Seed      uint64
	DiskOnly  bool     // whether the only faults are kills and power failures
	Env       []string // further variables for every process, as NAME=VALUE

	Omissions

	// These two ask whether a failure needs something.
	KeepsWrites      bool // whether a power failure loses nothing
	NoGoroutineHolds bool // whether no goroutine is held up

	HangsAtResume int  // if not 0, the run ends before the resume with this number: see Pool
	WithHistory   bool // whether the result includes the history
}

// Omissions says what a run leaves out of its seed: see Pool.Shrink.
type Omissions struct {
	OmittedFaults []int // by their numbers
	OmittedDraws  []Draw
	NoLastRestart bool
}

// plan is what a seed stands for. Each plan leaves some kinds of fault out, so that the others go deep.
type plan struct {
	nodes          int
	largeValueRate float64       // the fraction of values that are longer than a sector
	maxThinkTime   time.Duration // the longest pause of a client between two operations
	draws          []Draw
	keys, accounts []string

	clockDrift    float64       // how much faster or slower than real time a clock may run
	lossRate      float64       // the fraction of messages that are lost
	duplicateRate float64       // the fraction of Raft's requests, and of writes in a session, that arrive twice
	delayRate     float64       // the fraction of messages that are late
	maxDelay      time.Duration // the longest delay of a late message

	faults         []fault
	minorityDown   bool  // whether some nodes stay down after the faults
	replacesLeader bool  // whether the leader is then replaced by hand, in a stage that does not elect
	faultNumbers   []int // the numbers of the faults in the plan, including network and clock faults

	group      topology.Group // the nodes, and the first members among them
	manoeuvres []manoeuvre
	ending     func(*operator) []int // nil for none
}

// fault is one thing that goes wrong.
type fault struct {
	number int
	kind   faultKind

	at         time.Duration // when it strikes; if there is a trigger, how long after that, or atOnce
	trigger    trigger       // "" if it does not wait for one
	nthTrigger int           // which occurrence of the trigger it waits for

	duration time.Duration // for holdGoroutines
}

// atOnce lets a fault strike before the node that has set off its trigger goes on.
const atOnce time.Duration = -1

// trigger is a moment at which a fault does most harm. It then strikes the node concerned.
type trigger string

const (
	onVote              trigger = "voted"
	onElection          trigger = "elected"
	onRename            trigger = "renamed"
	onSnapshotInstalled trigger = "caught up" // a follower has accepted its snapshot
	onLaterTerm         trigger = "outdated"  // a message is about to tell it of a later term
	onCandidate         trigger = "candidate" // it is the first to ask for votes in a term
	onPartition         trigger = "cut off"   // some of its links have just been cut

	// These come just before the first call to the disk of an operation.
	onVoting     trigger = "voting"     // it takes a later term, or votes
	onInstalling trigger = "installing" // it installs a snapshot
	onRewriting  trigger = "rewriting"  // it creates, truncates or removes a file for another reason
)

// drawPlan draws the plan of j. Leaving faults out changes nothing else in it.
func (j Job) drawPlan() plan {
	rng := newRNG(j.Seed, "plan")
	p := j.drawCluster(rng)
	j.drawData(&p)

	number := 0
	keep := func(drawn bool) bool {
		number++
		kept := drawn && !slices.Contains(j.OmittedFaults, number)
		if kept {
			p.faultNumbers = append(p.faultNumbers, number)
		}
		return kept
	}
	rate := func(choices ...float64) float64 {
		drawn := pick(rng, choices...)
		if !keep(drawn > 0 && !j.DiskOnly) {
			return 0
		}
		return drawn
	}

	p.clockDrift = rate(0, 0.2)
	p.duplicateRate = rate(0, 0.05, 0.05)
	if j.hasLeaderChurn(p.nodes) || j.aimsAtOperations(p.nodes) || j.hasManoeuvres() { // a short term on a bad network commits nothing
		p.delayRate = rate(0, 0.005)
	} else {
		p.lossRate = rate(0, 0, 0.005, 0.03)
		p.delayRate = rate(0, 0.005, 0.02, 0.1)
	}
	p.maxDelay = pick(rng, 50*time.Millisecond, 900*time.Millisecond, 900*time.Millisecond, 2500*time.Millisecond)
	p.minorityDown = keep(rng.IntN(2) == 0 && p.nodes > 1 && !j.hasOperator()) // its ending sees to that
	p.replacesLeader = keep(rng.IntN(2) == 0 && p.nodes > 1 && j.Stage < firstElectionStage)

	for _, f := range slices.Concat(j.drawGoroutineHolds(rng, p.nodes), j.drawFaults(rng, p.nodes), j.drawRequests()) {
		if keep(f.kind != holdGoroutines || !j.DiskOnly && !j.NoGoroutineHolds) {
			f.number = number
			p.faults = append(p.faults, f)
		}
	}
	for _, m := range j.drawManoeuvres() {
		if keep(true) {
			m.number = number
			p.manoeuvres = append(p.manoeuvres, m)
		}
	}
	if keep(j.hasOperator()) { // the seeds take the endings in turn
		p.ending = endings[j.Seed%uint64(len(endings))]
	}
	return p
}

// drawCluster draws the nodes and the workload of a plan.
func (j Job) drawCluster(rng *rand.Rand) plan {
	p := plan{nodes: 1, largeValueRate: 0.2, maxThinkTime: shortThinkTime}
	if alone := j.Seed%8 == 0; j.Stage >= firstReplicatedStage && !alone { // a node alone has nobody to make up for its disk
		p.nodes = pick(rng, 3, 3, 3, 3, 3, 3, 4, 5)
		p.largeValueRate = pick(rng, 0, 0.2)
	}
	p.group = topology.NewGroup("", p.nodes)
	if j.hasOperator() {
		p.group = j.drawGroup()
		p.nodes = p.group.Nodes
	}
	if j.hasLeaderChurn(p.nodes) { // with few writes, a node that returns needs no snapshot, which would repair its store
		p.maxThinkTime = pick(rng, shortThinkTime, longThinkTime)
	}
	if j.hasManoeuvres() { // likewise
		p.maxThinkTime = longThinkTime
	}
	return p
}

// describeConditions describes the faults that last throughout the fault phase.
func (p plan) describeConditions() (all []string) {
	add := func(rate float64, format string, args ...any) {
		if rate > 0 {
			all = append(all, fmt.Sprintf(format, args...))
		}
	}
	add(p.clockDrift, "clocks are up to %g %% fast or slow", 100*p.clockDrift)
	add(p.lossRate, "%g %% of the messages are lost", 100*p.lossRate)
	add(p.duplicateRate, "some requests arrive twice")
	add(p.delayRate, "some messages are up to %v late", p.maxDelay)
	return all
}

// drawFaultKinds draws the kinds of fault that a plan may have.
func (j Job) drawFaultKinds(rng *rand.Rand, nodes int) []faultKind {
	all := []faultKind{kill, powerFails, powerFailsAtDisk, tornWrite, powerFailsEverywhere}
	if !j.DiskOnly {
		all = append(all, pause)
	}
	if !j.DiskOnly && nodes > 1 {
		all = append(all, partition, partition, partitionOneWay, delayMessages)
	}

	for {
		some := slices.DeleteFunc(slices.Clone(all), func(faultKind) bool { return rng.IntN(2) == 0 })
		if len(some) > 0 {
			return some
		}
	}
}

// drawFaults draws every fault but the holds.
func (j Job) drawFaults(rng *rand.Rand, nodes int) []fault {
	if j.hasManoeuvres() {
		return drawSparseFaults(rng, j.drawFaultKinds(rng, nodes))
	}
	if j.aimsAtOperations(nodes) {
		return j.drawOperationFaults(rng)
	}
	kinds := j.drawFaultKinds(rng, nodes)
	if j.hasLeaderChurn(nodes) {
		return drawLeaderChurn(rng, kinds)
	}
	maxGap := pick(rng, 1200*time.Millisecond, 2500*time.Millisecond)
	if nodes == 1 { // it needs no other node to recover
		return drawRandomFaults(rng, []faultKind{tornWrite, tornWrite, tornWrite, tornWrite, pick(rng, kinds...)}, maxGap/4)
	}
	return drawRandomFaults(rng, kinds, maxGap)
}

// hasLeaderChurn reports whether j has the faults of drawLeaderChurn. Every third seed has, if it can.
func (j Job) hasLeaderChurn(nodes int) bool {
	return j.Seed%3 == 0 && nodes > 1 && j.Stage >= firstElectionStage && !j.DiskOnly && !j.aimsAtOperations(nodes)
}

// drawLeaderChurn ends every term early, by cutting off its leader. So former leaders come back with
// entries that were never committed, and lead again. Only then do clients see the state of their stores.
func drawLeaderChurn(rng *rand.Rand, kinds []faultKind) (all []fault) {
	for nth := 1; nth <= 10; nth++ {
		all = append(all, fault{kind: isolate, trigger: onElection, nthTrigger: nth, at: randomBetween(rng, 0, 800*time.Millisecond)})
		if rng.IntN(5) == 0 {
			all = append(all, fault{kind: pick(rng, kinds...), at: randomBetween(rng, 0, faultPhaseDuration)})
		}
	}
	return all
}

// drawRandomFaults draws faults that strike at most maxGap apart, and others that wait for a trigger.
func drawRandomFaults(rng *rand.Rand, kinds []faultKind, maxGap time.Duration) []fault {
	var all []fault
	for at := randomBetween(rng, 0, 2*time.Second); at < faultPhaseDuration; at += randomBetween(rng, maxGap/10, maxGap) {
		all = append(all, fault{kind: pick(rng, kinds...), at: at})
	}

	for _, on := range []trigger{onVote, onElection, onRename, onSnapshotInstalled} {
		probability := pick(rng, 0, 0.3, 0.6)
		if on == onRename {
			probability /= 4 // each vote and each new term may rename a file
		}
		for nth := 1; nth <= 12; nth++ {
			f := fault{kind: pick(rng, kinds...), trigger: on, nthTrigger: nth}
			f.at = randomBetween(rng, 0, pick(rng, time.Millisecond, 60*time.Millisecond, 600*time.Millisecond))
			if rng.Float64() < probability {
				all = append(all, f)
			}
		}
	}
	return all
}

// drawGoroutineHolds draws the times at which goroutines are held up. What a goroutine has checked goes out
// of date when the term changes, so most of them come just before that.
func (j Job) drawGoroutineHolds(rng *rand.Rand, nodes int) (all []fault) {
	const brief = 70 * time.Millisecond // longer than the time between two heartbeats
	untriggered := pick(rng, 0, 3, 8)
	if j.hasContention(nodes) { // its clients race only where goroutines are held
		untriggered = 8
	}
	if j.Stage < firstElectionStage { // there are no terms
		untriggered *= 8
	}
	for range untriggered {
		duration := randomBetween(rng, time.Millisecond, pick(rng, brief, brief, brief, time.Second))
		all = append(all, fault{kind: holdGoroutines, at: randomBetween(rng, 0, faultPhaseDuration), duration: duration})
	}

	probability := pick(rng, 0, 0.5, 1)
	for nth := 1; nth <= 20; nth++ {
		if rng.Float64() < probability {
			all = append(all, fault{kind: holdGoroutines, trigger: onLaterTerm, nthTrigger: nth, duration: randomBetween(rng, brief/2, brief)})
		}
	}
	return all
}
