package wasmsim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/history"
)

// A challenge's run is a run of the last stage with one more phase. In that phase, all nodes are up, and
// nothing goes wrong but what its script does. So whatever it measures is the store's own doing.

// challengeScripts holds each challenge's script, by the challenge's name.
var challengeScripts = map[string]func(*challengeRun){course.PreVote: checkPreVote, course.Reads: checkReads, course.GroupCommit: checkGroupCommit}

// Measurement is a number that a challenge has measured. Less is better.
type Measurement struct {
	Format string // for fmt, with one verb for Value
	Value  float64
}

func (f Measurement) String() string { return fmt.Sprintf(f.Format, f.Value) }

const (
	// faultDrainTime is how long late messages and pauses can outlast the fault phase.
	faultDrainTime = 3 * time.Second
	// settleTime is how long a write may keep any node busy after its answer.
	settleTime = 500 * time.Millisecond
)

// challengeRun is what a script works with. A script waits by running the simulation. Once the run is over, its
// waits end at once and its calls of expect are ignored.
type challengeRun struct {
	*simulation
	rng    *rand.Rand
	leader *node
}

// runChallenge runs the script of a challenge.
func (w *simulation) runChallenge(script func(*challengeRun)) {
	a := &challengeRun{simulation: w, rng: w.rngFor("challenge")}
	w.rec.Phase("challenge")
	for _, n := range w.nodes {
		n.start()
	}
	a.runFor(faultDrainTime)
	a.findLeader()
	script(a)
}

// expect ends the run unless the store has met the challenge's demand.
func (a *challengeRun) expect(met bool, format string, args ...any) {
	if !met && !a.ended {
		a.reportViolation(cause.ChallengeChecker, format, args...)
	}
}

func (a *challengeRun) recordMeasurement(format string, value float64) {
	a.measurements = append(a.measurements, Measurement{format, value})
}

// recordFaultf puts a line into the narrative.
func (a *challengeRun) recordFaultf(n *node, format string, args ...any) {
	if !a.ended {
		n.recordFault(fmt.Sprintf(format, args...))
	}
}

// newClientAt returns a client without a session that begins at n.
func (a *challengeRun) newClientAt(n *node) *client {
	return &client{simulation: a.simulation, rng: a.rng, targetNode: n}
}

// requestAndWait sends n one request, and returns the status of the answer.
func (a *challengeRun) requestAndWait(n *node, op history.Op) (status int) {
	answered := false
	a.newClientAt(n).tryOnce(op, func(heard int) { status, answered = heard, true })
	a.runUntil(func() bool { return answered })
	return status
}

// findLeader has one write acknowledged, and lets all nodes finish with it.
func (a *challengeRun) findLeader() {
	c, acknowledged := a.newClientAt(a.nodes[0]), false
	c.writeUntilAcked(scriptValue, func() { acknowledged = true })
	a.await(recoveryLimit, func() bool { return acknowledged })
	a.expect(acknowledged, "all nodes are up and connected, but none has acknowledged a write for %v", recoveryLimit)
	a.runFor(settleTime)

	a.leader = c.targetNode
	if a.network.leader != nil { // a follower may have passed the write on
		a.leader = a.network.leader
	}
}

// resetSyncCounts begins a new count on every node.
func (a *challengeRun) resetSyncCounts() {
	for _, n := range a.nodes {
		n.syncs = syncCount{}
	}
}

// nodeWithMostSyncs returns the node that has synced most often since resetSyncCounts.
func (a *challengeRun) nodeWithMostSyncs() *node {
	return slices.MaxFunc(a.nodes, func(m, n *node) int { return m.syncs.completed - n.syncs.completed })
}
