package wasmsim

import (
	"net/http"

	"zeyrho/harness/rig/history"
)

// checkReads checks that reads are cheap, and that they are not cheap at the price of being stale.
func checkReads(a *challengeRun) {
	a.checkReadsAreCheap()
	if len(a.nodes) > 1 {
		a.readAtReplacedLeader()
	}
}

// checkReadsAreCheap counts what reads cost while nobody writes. Every fourth is a list.
func (a *challengeRun) checkReadsAreCheap() {
	const reads = 40
	a.network.logEnd = 0 // an earlier leader may have had a longer log
	a.findLeader()

	a.recordFaultf(a.leader, "one client reads %d times, and nobody writes", reads)
	logEnd := a.network.logEnd
	a.resetSyncCounts()
	for i := range reads {
		op, name := history.Op{Kind: history.Get, Key: a.clients.lastScriptKey}, "get"
		if i%4 == 3 {
			op.Kind, name = history.Scan, "list"
		}
		status := a.requestAndWait(a.leader, op)
		a.expect(status == http.StatusOK, "no fault is active, but the leader %s did not serve a %s. Its client heard: %s", a.leader.name, name, a.clients.lastAnswer[a.leader.id])
	}
	a.runFor(settleTime)

	entries, n := a.network.logEnd-logEnd, a.nodeWithMostSyncs()
	a.expect(entries == 0, "nobody wrote, but the log grew by %d entries during %d reads, and %s synced %d times. A read must append nothing and sync nothing",
		entries, reads, n.name, n.syncs.completed)
	a.expect(n.syncs.completed == 0, "nobody wrote, but %s synced %d times during %d reads. A read must append nothing and sync nothing", n.name, n.syncs.completed, reads)
	a.recordMeasurement("entries and syncs for a read: %.0f", float64(entries+n.syncs.completed)/reads)
}

// readAtReplacedLeader cuts the leader off, has its successor acknowledge a write, and asks the old leader for
// that key. It may refuse or stay silent. If it answers, the checkers of the history judge what it says.
func (a *challengeRun) readAtReplacedLeader() {
	old := a.leader
	a.recordFaultf(old, "the leader is cut off, and is read from once the others have acknowledged a write")
	for _, other := range a.otherNodes(old) {
		a.sever(old, other)
		a.sever(other, old)
	}

	key, acknowledged := a.writeAtOneOf(a.otherNodes(old))
	a.expect(acknowledged, "only %s is cut off, and the others are a quorum, but none has acknowledged a write for %v", old.name, recoveryLimit)
	for _, kind := range []history.Kind{history.Get, history.Scan} {
		a.requestAndWait(old, history.Op{Kind: kind, Key: key})
	}
	a.rejoin()
}

// writeAtOneOf sends writes to some nodes in turn until one is acknowledged, for at most recoveryLimit.
func (a *challengeRun) writeAtOneOf(nodes []*node) (key string, acknowledged bool) {
	deadline := a.now + recoveryLimit
	for i := 0; a.now < deadline && !a.ended; i++ {
		op := a.newScriptWrite(scriptValue)
		if a.requestAndWait(nodes[i%len(nodes)], op) == http.StatusOK {
			return op.Key, true
		}
	}
	return "", false
}
