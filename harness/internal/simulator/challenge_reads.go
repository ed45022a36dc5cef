package simulator

import (
	"net/http"

	"zeyrho/harness/history"
)

// checkCheapReads counts what reads cost while nobody writes. Every fourth is a list.
func checkCheapReads(a *challengeRun) {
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
		a.expect(status == http.StatusOK, "nothing is broken, but the leader %s did not serve a %s. Its client heard: %s", a.leader.name, name, a.clients.lastAnswer[a.leader.id])
	}
	a.runFor(settleTime)

	entries, n := a.network.logEnd-logEnd, a.nodeWithMostSyncs()
	a.expect(entries == 0, "nobody wrote, but the log grew by %d entries during %d reads, and %s synced %d times. A read must append nothing and sync nothing",
		entries, reads, n.name, n.syncs.completed)
	a.expect(n.syncs.completed == 0, "nobody wrote, but %s synced %d times during %d reads. A read must append nothing and sync nothing", n.name, n.syncs.completed, reads)
	a.recordMeasurement("entries and syncs for a read: %.0f", float64(entries+n.syncs.completed)/reads)
}
