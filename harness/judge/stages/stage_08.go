package stages

import (
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/workload"
)

// stage08 returns the tests of stage 08, in the order of the verdict.
func stage08() Level {
	return Level{"transactions", onCluster(transactionsTest())}
}

// transactionsTest begins with probes, and invites write skew. Then it moves money with POST /txn, on condition that
// neither account has changed since it was read.
func transactionsTest() Test {
	t := fromCase(cases.MultiKey(), guide.Hints{
		ByChecker: map[string]string{
			cause.BankChecker:            "A transaction is atomic: no client may see half of it. Check all conditions, write everything, and only then let the next request in.",
			cause.SerializabilityChecker: "Check every condition when the transaction is applied, even if its key is only read. A check before that can be out of date by then.",
		},
	})
	t.Checkers = workload.With([]check.Checker{check.Witness(cause.TxnChecker)}, t.Checkers...)
	t.Run = func(r *rig.Run) {
		g, txn := &prober{}, curl.Request{Method: "POST", Path: "/txn", Body: `{"put":{"seats":"36"}}`}
		if !lacksEndpoint(r, "/sessions") && !g.runOverlappingRetries(r, cause.TxnsChecker, txn, g.expectCommitted, g.expectSameCommit) {
			return
		}
		inviteWriteSkew(r)
		var moved atomic.Bool
		cases.Transfers(r, func(w *rig.Worker, from, to string, amount int) {
			if transferInTxn(w, from, to, amount) {
				moved.Store(true)
			}
		})
		if !moved.Load() {
			recordMissedMoment(r, "a transfer is committed")
		}
		r.Expect(cause.TxnChecker, true, describe.AsGuaranteed)
	}
	return withProbesFirst(cause.TxnsChecker, t, (*prober).txnProbes).onlyIf(func(r *rig.Run) bool {
		// A store that did not follow the stages may have transactions and no sessions, and then it has no retries to answer.
		return lacksEndpoint(r, "/sessions") || runProbes(r, cause.TxnsChecker, (*prober).txnRetryProbes)
	})
}

// inviteWriteSkew sends pairs of transactions at once. Each changes the key that the other only reads, so only one may
// commit. The keys of every other pair are absent at first.
func inviteWriteSkew(r *rig.Run) {
	const pairs = 20
	overlapped := false
	for i := range pairs {
		keys := [2]string{fmt.Sprint("ann-", i), fmt.Sprint("zoe-", i)}
		var version uint64
		if i%2 == 0 {
			version = sendTxn(r, fmt.Sprintf(`{"put":{%q:"on call",%q:"on call"}}`, keys[0], keys[1]), 0)
		}
		goHome := func(n int) {
			sendTxn(r, fmt.Sprintf(`{"if":{%q:%d},"put":{%q:"at home"}}`, keys[1-n], version, keys[n]), version)
		}
		overlapped = sendPair(r, goHome) || overlapped
	}
	if !overlapped {
		recordMissedMoment(r, "two transactions are in flight at once")
	}
}

func transferInTxn(w *rig.Worker, from, to string, amount int) (committed bool) {
	a, b, x, y := w.Get(from), w.Get(to), 0, 0
	fmt.Sscan(a.Value, &x)
	fmt.Sscan(b.Value, &y)
	body := fmt.Sprintf(`{"if":{"%s":%d,"%s":%d},"put":{"%s":"%d","%s":"%d"}}`, from, a.Version, to, b.Version, from, x-amount, to, y+amount)
	return sendTxn(w.R, body, max(a.Version, b.Version)) > 0
}

// sendTxn returns the version of a transaction, or 0 unless it is known to be committed. latest is the greatest
// version in its conditions. The common checkers decide whether a 412 was right.
func sendTxn(r *rig.Run, body string, latest uint64) (version uint64) {
	q := curl.Request{Method: http.MethodPost, Path: "/txn", Body: body}
	hasNewLeader := watchLeader(r)
	got := r.CurlLeader(q)
	answered := time.Now()
	switch {
	case got.Err != nil:
	case got.StatusCode == http.StatusOK && got.Version() > 0:
		return got.Version()
	case got.StatusCode == http.StatusPreconditionFailed:
		return 0
	case got.StatusCode == http.StatusInternalServerError && r.Within(rig.OpTimeout, "", hasNewLeader) == nil:
		return 0 // a leader that is deposed cannot know the outcome
	}
	// A 500 counts as late, because a busy machine may have deposed the leader unseen.
	r.ExpectReply(cause.TxnChecker, got, answered, false, "asked:      %s\nanswered:   %s\nexpected:   200 OK, and the body {\"version\":%d}; or 412 if a key is at a different version", q, got, latest+1)
	return 0
}

// watchLeader returns a function that reports whether the nodes' messages have shown a new leader since.
func watchLeader(r *rig.Run) (hasNewLeader func() bool) {
	c, ok := r.OnlyCluster()
	if !ok {
		return func() bool { return false }
	}
	before := currentTerm(c)
	return func() bool { return currentTerm(c) > before }
}

func halfATransferTest() Test {
	return Test{
		Name:     "half-a-transfer",
		Asks:     "Money moves between two keys, with a PUT for each: is the total always right?",
		Run:      cases.MultiKey().Run,
		Checkers: cases.MultiKey().Checkers,
	}
}
