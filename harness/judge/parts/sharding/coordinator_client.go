package sharding

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/judge/requests"
)

// This file holds a trial's transactions and moves, which go to the shard map.

// usualTimeout is how long a node commonly waits for another. After that, it may have given up.
const usualTimeout = time.Second

// pendingAnswer is the answer to a request that has been sent in the background. Both functions may be called at any time.
type pendingAnswer struct {
	await      func() testbed.Answer
	isAnswered func() bool
}

func askInBackground(ask func() testbed.Answer) pendingAnswer {
	var answered atomic.Bool
	await := sync.OnceValue(func() testbed.Answer {
		defer answered.Store(true)
		return ask()
	})
	go await()
	return pendingAnswer{await, answered.Load}
}

// awaited is a copy of a transaction whose answer the model has not been told.
type awaited struct {
	txn *clientTxn
	pendingAnswer
}

// newTxn returns a transaction that does with each key what its form says.
func (t *trial) newTxn(forms map[int]requests.Form) *clientTxn {
	txn := t.newWrite()
	body := testbed.Txn{If: map[string]int{}, Put: map[string]string{}}
	for _, key := range slices.Sorted(maps.Keys(forms)) {
		share := t.addKey(txn, forms[key], key).Txn()
		maps.Copy(body.If, share.If)
		maps.Copy(body.Put, share.Put)
		body.Delete = append(body.Delete, share.Delete...)
	}
	txn.request = testbed.Transact(body).About(t.topic)
	return txn
}

// setSession makes t a write of a session. The narrative calls the session by its alias.
func (t *clientTxn) setSession(session, alias string, number int) {
	t.request = t.request.Numbered(session, alias, number)
	t.name, t.hasSession = fmt.Sprint(alias, "/", number), true
}

// send gives a copy of txn to the shard map, and does not wait for the answer.
func (t *trial) send(txn *clientTxn) awaited {
	t.model.noteSent(txn)
	sent := awaited{txn, askInBackground(func() testbed.Answer { return t.askMap(txn) })}
	t.awaited = append(t.awaited, sent)
	return sent
}

// askMap sends txn to one node of the shard map after another, as long as they answer 503.
func (t *trial) askMap(txn *clientTxn) (a testbed.Answer) {
	g, q := t.shardMap, txn.request
	t.Tell(testbed.Line{From: q.Sender, To: g.Name, Topic: t.topic, Text: q.Text})
	g.AskInTurn(g.Running(), func(node int) bool {
		a = t.Send(g, node, q, t.Limit())
		return a.Status != http.StatusServiceUnavailable
	})
	if a.OK() {
		a = a.WithoutVersion()
	}
	t.Tell(testbed.Line{From: g.Name, To: q.Sender, Topic: t.topic, Text: fmt.Sprintf("answers %s with %s", txn.name, a)})
	return a
}

// awaitAnswers waits for every copy that has been sent, and judges its answer. It reports whether the last got 200 or 412.
func (t *trial) awaitAnswers() (isFinal bool) {
	for _, sent := range t.awaited {
		a := sent.await()
		t.judgeAnswer(sent.txn, a)
		isFinal = a.OK() || a.Status == stale
	}
	t.awaited = nil
	return isFinal
}

// noteAnswers judges the answers that have come, so that a read which follows them is held to them.
func (t *trial) noteAnswers() {
	var open []awaited
	for _, sent := range t.awaited {
		if sent.isAnswered() {
			t.judgeAnswer(sent.txn, sent.await())
		} else {
			open = append(open, sent)
		}
	}
	t.awaited = open
}

// expectDefiniteAnswer sends txn once, while nothing is broken.
func (t *trial) expectDefiniteAnswer(txn *clientTxn) {
	began := time.Now()
	t.send(txn)
	if !t.awaitAnswers() {
		t.fail(testbed.Failure{Saw: "No fault was active, and no other client used these keys, so the answer must be 200 or 412.", Waited: time.Since(began)})
	}
}

const sessionOrder = " A transaction must not take effect after a later one of its session."

// allowedStatuses holds the three outcomes of a transaction. 0 means that there was no answer.
var allowedStatuses = []int{http.StatusOK, stale, wrongGroup, locked, http.StatusServiceUnavailable, http.StatusInternalServerError, 0}

func (t *trial) judgeAnswer(txn *clientTxn, a testbed.Answer) {
	said, earlier := fmt.Sprintf("The shard map answered “%s” with %s", txn.request.Text, a), txn.answer
	isStraggler := len(txn.later) > 0 && a.Status == http.StatusConflict
	switch {
	case !slices.Contains(allowedStatuses, a.Status) && !isStraggler, a.Status == 0 && a.IsDefinite():
		t.fail(testbed.Failure{Saw: said + ". The answer must be 200, 412, 421, 423, 500 or 503."})
	case t.model.noteAnswer(txn, a.Status):
	case earlier != 0:
		t.fail(testbed.Failure{Saw: fmt.Sprintf("%s, but an earlier attempt got %d. A retry must get the same answer.", said, earlier)})
	case a.OK() && txn.isOvertaken():
		t.fail(testbed.Failure{Saw: said + ", but it cannot have happened before its session's next transaction got 200." + sessionOrder})
	case a.OK():
		t.fail(testbed.Failure{Saw: said + ", but it cannot have happened: its conditions did not all hold at one instant, or a reader has seen otherwise."})
	case a.Status == stale:
		t.fail(testbed.Failure{Saw: said + ". But either it has happened, or all its conditions held."})
	default:
		t.fail(testbed.Failure{Saw: said + ", which means that it did not happen. But a reader has seen it."})
	}
}

// insist sends txn, which has a session, until it gets 200 or 412.
func (t *trial) insist(txn *clientTxn) {
	settled := t.poll(t.Limit(), func() bool {
		t.send(txn)
		return t.awaitAnswers()
	})
	if !settled {
		t.failWaiting(txn.request.Text, "neither 200 nor 412")
	}
}

// retry sends the trial's transaction again. Once its session has gone on, it need not get 200 or 412.
func (t *trial) retry() {
	if len(t.main.later) == 0 {
		t.insist(t.main)
		return
	}
	t.send(t.main)
	t.awaitAnswers()
}

// beginMove asks for a shard to be moved, and does not wait for the answer.
func (t *trial) beginMove(shard string, to *testbed.Group) pendingAnswer {
	asked := askInBackground(func() testbed.Answer {
		return t.AskNode(t.shardMap, t.shardMap.Leader(), moveRequest(shard, to.Name).About(t.topic), t.Limit())
	})
	t.finishMove = func() {
		asked.await()
		t.move(shard, to)
	}
	return asked
}

// move asks for a move until it gets 200.
func (t *trial) move(shard string, to *testbed.Group) {
	t.owners[shard] = to
	q := moveRequest(shard, to.Name).About(t.topic)
	if a := t.AskAmong(t.shardMap, t.shardMap.Running(), q, t.Limit()); !a.OK() {
		t.failWaiting(q.Text, a)
	}
}
