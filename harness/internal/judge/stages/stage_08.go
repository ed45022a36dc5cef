package stages

import (
	"fmt"
	"net/http"
	"time"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/curl"
	"zeyrho/harness/internal/judge/guide"
	"zeyrho/harness/internal/rig"
	"zeyrho/harness/internal/rig/cases"
	"zeyrho/harness/internal/rig/cause"
	"zeyrho/harness/internal/rig/workload"
	"zeyrho/harness/internal/text/describe"
)

// stage08 returns the tests of stage 08, in the order of the verdict.
func stage08() Level {
	return Level{"transactions", onCluster(transactionsTest())}
}

func transactionsTest() Test {
	return withTxnRetriesFirst(cause.TxnsChecker, withProbesFirst(cause.TxnsChecker, transfersAtOnceTest(), (*prober).txnProbes))
}

// transfersAtOnceTest moves money with POST /txn, on condition that neither account has changed
// since it was read.
func transfersAtOnceTest() Test {
	t := fromCase(cases.MultiKey(), guide.Hints{
		ByChecker: map[string]string{
			cause.BankChecker: "A transaction is atomic: no client may see half of it. Check all conditions, write everything, and only then let the next request in.",
		},
	})
	t.Checkers = workload.With([]check.Checker{check.Witness(cause.TxnChecker)}, t.Checkers...)
	t.Run = func(r *rig.Run) {
		cases.Transfers(r, transferInTxn)
		r.Expect(cause.TxnChecker, true, describe.AsGuaranteed)
	}
	return t
}

func transferInTxn(w *rig.Worker, from, to string, amount int) {
	a, b, x, y := w.Get(from), w.Get(to), 0, 0
	fmt.Sscan(a.Value, &x)
	fmt.Sscan(b.Value, &y)
	q := curl.Request{Method: http.MethodPost, Path: "/txn", Body: fmt.Sprintf(`{"if":{"%s":%d,"%s":%d},"put":{"%s":"%d","%s":"%d"}}`,
		from, a.Version, to, b.Version, from, x-amount, to, y+amount)}
	hasNewLeader := watchLeader(w.R)
	got := w.R.CurlLeader(q)
	answered := time.Now()
	isUnknown := got.Err == nil && got.StatusCode == http.StatusInternalServerError
	if isUnknown && w.R.Within(rig.OpTimeout, "", hasNewLeader) == nil {
		return // a leader that is deposed cannot know the outcome, and the total is right either way
	}
	committed := got.Err == nil && got.StatusCode == http.StatusOK && got.Version() > 0
	if !committed && (got.Err != nil || got.StatusCode != http.StatusPreconditionFailed) {
		e := rig.LateIfIndefinite(got, answered, history.Event{Node: cause.TxnChecker}) // a busy machine may have deposed it unseen
		w.R.RecordObservation(e, false, "asked:      %s\nanswered:   %s\nexpected:   200 OK, and the body {\"version\":%d}; or 412 if a key is at a different version", q, got, max(a.Version, b.Version)+1)
	}
}

// watchLeader returns a function that reports whether the nodes' messages have shown a new leader since.
func watchLeader(r *rig.Run) (hasNewLeader func() bool) {
	c, ok := r.OnlyCluster()
	if !ok || tap(c) == nil {
		return func() bool { return false }
	}
	_, before := tap(c).Leader()
	return func() bool {
		_, term := tap(c).Leader()
		return term > before
	}
}

func halfATransferTest() Test {
	return Test{
		Name:     "half-a-transfer",
		Asks:     "Money moves between two keys, with a PUT for each: is the total always right?",
		Run:      cases.MultiKey().Run,
		Checkers: cases.MultiKey().Checkers,
	}
}
