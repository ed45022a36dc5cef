package wasmsim

import (
	"net/http"
	"slices"
	"strings"
	"time"
)

// checkGroupCommit checks that no answer leaves before its syncs, first with the leader's disk among those
// that hang, and then without. Then it counts the syncs that many clients cost.
func checkGroupCommit(a *challengeRun) {
	a.checkAckWaitsForSync(slices.Insert(a.otherNodes(a.leader), 0, a.leader))
	if len(a.nodes) > 1 {
		a.findLeader()
		a.checkAckWaitsForSync(a.otherNodes(a.leader))
	}
	a.findLeader()
	a.checkSyncsAreShared()
}

func (a *challengeRun) checkSyncsAreShared() {
	const writers, writesEach, writesPerSync = 64, 10, 4
	const writes = writers * writesEach
	const slowSync = 5 * time.Millisecond // on a disk that syncs at once, there is nothing to share

	a.recordFaultf(a.leader, "%d clients write %d times each; a sync takes %v", writers, writesEach, slowSync)
	a.minSyncTime = slowSync
	a.resetSyncCounts()
	acknowledged := 0
	for range writers {
		a.newClientAt(a.leader).writeRepeatedly(writesEach, func() { acknowledged++ })
	}
	a.await(recoveryLimit, func() bool { return acknowledged == writes })
	a.expect(acknowledged == writes, "no fault is active, but only %d of %d writes were acknowledged in %v", acknowledged, writes, recoveryLimit)
	a.runFor(settleTime)

	n := a.nodeWithMostSyncs()
	perWrite := float64(n.syncs.completed) / writes
	shared := writesPerSync*n.syncs.completed <= writes
	if !shared && !a.ended && n.syncs.completed > n.syncs.announced {
		a.giveUp("%s has synced %d times for %d writes, but no other goroutine could run during those syncs. Here, that takes a call of File.Sync in one of your own packages", n.name, n.syncs.completed, writes)
	}
	a.expect(shared, "%s synced %d times for %d writes of %d clients, which is %.2f syncs per write, and %d are allowed. Writes that arrive during one sync must share the next",
		n.name, n.syncs.completed, writes, writers, perWrite, writes/writesPerSync)
	a.recordMeasurement("syncs per write, on the busiest node: %.2f", perWrite)
}

// writeRepeatedly has c make several writes, one after another, and calls each for every acknowledgement.
func (c *client) writeRepeatedly(writes int, each func()) {
	if writes > 0 {
		c.writeUntilAcked(scriptValue, func() {
			each()
			c.writeRepeatedly(writes-1, each)
		})
	}
}

// checkAckWaitsForSync makes the disks of the first candidates hang, so that the rest are one short of a
// quorum. A write must then have no acknowledgement.
func (a *challengeRun) checkAckWaitsForSync(candidates []*node) {
	const duration = 300 * time.Millisecond
	var names []string
	for _, n := range candidates[:len(a.nodes)-len(a.nodes)/2] {
		a.recordFaultf(n, "its disk finishes no sync for %v", duration)
		n.stalledUntil = a.now + duration
		names = append(names, n.name)
	}

	acknowledged := false
	a.newClientAt(a.leader).tryOnce(a.newScriptWrite(scriptValue), func(status int) { acknowledged = status == http.StatusOK })
	a.await(duration, func() bool { return acknowledged })
	a.expect(!acknowledged, "%s acknowledged a write while no sync could finish on %s, so no quorum of disks had it. An answer, to a client or to the leader, must wait for its sync",
		a.leader.name, strings.Join(names, " or "))
}
