package sharding

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"time"

	"zeyrho/harness/internal/judge/parts/script"
)

// episode is the life of one transaction, and of whatever else touches its keys. One goroutine at a time plays it.
type episode struct {
	*theatre
	*lane
	number int
	topic  string // of its lines in the story, and of its traps
	rng    *rand.Rand

	keys     [keysPerEpisode]string // one in each of the lane's shards, and a second in the first
	model    worlds
	lastSeen [keysPerEpisode]script.Item
	versions map[string]int // of each value that has been read
	written  int            // how many values have been made up

	session     string
	first, main *clientTxn // numbers 1 and 2 of the session; main may have none
	awaited     []awaited

	trap   *trap // holds a message of the coordinator; nil if none is set
	heldAt moment
	moving chan struct{} // closed once the move that is under way has been answered; nil if there is none
	astray []string      // the shards whose last move may be unfinished
}

// awaited is a copy of a transaction whose answer the model has not been told.
type awaited struct {
	txn    *clientTxn
	answer chan script.Answer
}

func newEpisode(t *theatre, l *lane, number int, rng *rand.Rand) *episode {
	e := &episode{theatre: t, lane: l, number: number, topic: fmt.Sprintf("(%d)", number), rng: rng, model: newWorlds(), versions: map[string]int{}}
	round := (number-1)/laneCount + 1
	for i, shard := range l.shards {
		e.keys[i] = fmt.Sprint(shard, round)
	}
	e.keys[len(l.shards)] = l.shards[0] + strings.Repeat("+", round-1) // the first has the name of the shard's plan
	t.parts.register(e)
	return e
}

// setUp brings the shards to their groups, and writes all keys but one.
func (e *episode) setUp() {
	if e.number <= laneCount {
		e.astray = slices.Clone(e.shards)
		e.finishMoves()
	}
	e.session = e.openSession()
	writes := map[int]string{}
	for _, key := range e.rng.Perm(keysPerEpisode)[1:] {
		writes[key] = e.newValue()
	}
	e.first = e.newTxn(nil, writes, e.session, "s", 1)
	e.insist(e.first)
	e.look()
}

// conclude lets everything end. Then the client retries, after a write that a second application would undo.
func (e *episode) conclude() {
	e.awaitAnswers()
	e.finishMoves()
	e.look()
	e.deliverLateCopies()
	e.look()

	e.overwrite(e.rng.IntN(keysPerEpisode))
	if e.main.hasSession {
		e.send(e.main) // two copies at once
		e.insist(e.main)
		e.look()
		e.overwrite(e.rng.IntN(keysPerEpisode))
		for key := range e.keys {
			if value, isRead := e.main.expects[key]; isRead && value == absent {
				e.write(key, absent) // the condition holds now, but a 412 is final
			}
		}
		e.insist(e.main)
	}
	e.send(e.first) // a straggler
	e.awaitAnswers()
	e.removeTraps(e.topic)
	e.deliverLateCopies()
	e.look()
}

func (e *episode) deliverLateCopies() {
	e.deliverCopies(e.rng, func(msg message) bool { return msg.topic == e.topic })
}

// fail ends the script with this episode's story.
func (e *episode) fail(f script.Failure) {
	f.Hint = cmp.Or(f.Hint, e.parts.diagnose(e))
	e.FailWith(e.topic, f)
}

func (e *episode) openSession() string {
	a := e.Ask(e.shardMap, script.OpenSession().About(e.topic))
	if !a.OK() {
		e.fail(script.Failure{Saw: fmt.Sprintf("The shard map answered “open a session” with %s. The answer must be 201.", a)})
	}
	e.Omit(a.Line)
	return a.Session
}

// newTxn adds a transaction to the model. Without a session, it has no number either.
func (e *episode) newTxn(conditions map[int]script.Item, writes map[int]string, session, alias string, number int) *clientTxn {
	t := &clientTxn{name: "that txn", expects: map[int]string{}, writes: writes, hasSession: session != ""}
	body := script.Txn{If: map[string]int{}, Put: map[string]string{}}
	for i, key := range e.keys {
		if item, isRead := conditions[i]; isRead {
			body.If[key], t.expects[i] = item.Version, string(item.Value)
		}
		if value, isWritten := writes[i]; value != absent {
			body.Put[key] = value
		} else if isWritten {
			body.Delete = append(body.Delete, key)
		}
	}
	t.request = script.Transact(body).Preparing(body).About(e.topic)
	if t.hasSession {
		t.request, t.name = t.request.Numbered(session, alias, number), fmt.Sprint(alias, "/", number)
	}
	e.model.add(t)
	return t
}

// send gives a copy of t to the shard map, and does not wait for the answer.
func (e *episode) send(t *clientTxn) {
	e.model.noteSent(t)
	sent := awaited{t, make(chan script.Answer, 1)}
	e.awaited = append(e.awaited, sent)
	go func() { sent.answer <- e.askMap(t) }()
}

// askMap sends t to one node of the shard map after another, as long as they answer 503.
func (e *episode) askMap(t *clientTxn) (a script.Answer) {
	g, q := e.shardMap, t.request
	e.Tell(script.Line{From: q.Sender, To: g.Name, Topic: e.topic, Text: q.Text})
	for _, node := range script.BeginningWith(g.Leader(), g.Running()) {
		if a = e.Send(g, node, q, e.Limit()); a.Status != http.StatusServiceUnavailable {
			break
		}
	}
	if a.OK() {
		a = a.WithoutVersion()
	}
	e.Tell(script.Line{From: g.Name, To: q.Sender, Topic: e.topic, Text: fmt.Sprintf("answers %s with %s", t.name, a)})
	return a
}

// awaitAnswers waits for every copy that has been sent, and judges its answer. It reports whether the last got 200 or 412.
func (e *episode) awaitAnswers() (isFinal bool) {
	for _, sent := range e.awaited {
		a := <-sent.answer
		e.judgeAnswer(sent.txn, a)
		isFinal = a.OK() || a.Status == stale
	}
	e.awaited = nil
	return isFinal
}

// noteAnswers judges the answers that have come, so that a read which follows them is held to them.
func (e *episode) noteAnswers() {
	var open []awaited
	for _, sent := range e.awaited {
		select {
		case a := <-sent.answer:
			e.judgeAnswer(sent.txn, a)
		default:
			open = append(open, sent)
		}
	}
	e.awaited = open
}

// expectDefiniteAnswer sends t once, while nothing is broken.
func (e *episode) expectDefiniteAnswer(t *clientTxn) {
	const usualTimeout = time.Second // after that, a busy machine may have made the coordinator give up
	began := time.Now()
	e.send(t)
	if e.awaitAnswers() {
		return
	}
	f := script.Failure{Saw: "Nothing was broken, and nobody else wanted these keys, so the answer must be 200 or 412."}
	if took := time.Since(began); took >= usualTimeout {
		f.Waited = took
	}
	e.fail(f)
}

// allowedStatuses holds the three outcomes of a transaction. 0 means that there was no answer.
var allowedStatuses = []int{http.StatusOK, stale, wrongGroup, locked, http.StatusServiceUnavailable, http.StatusInternalServerError, 0}

func (e *episode) judgeAnswer(t *clientTxn, a script.Answer) {
	said, earlier := fmt.Sprintf("The shard map answered “%s” with %s", t.request.Text, a), t.answer
	isStraggler := t == e.first && e.main != nil && e.main.hasSession && a.Status == http.StatusConflict
	switch {
	case !slices.Contains(allowedStatuses, a.Status) && !isStraggler, a.Status == 0 && a.IsDefinite():
		e.fail(script.Failure{Saw: said + ". The answer must be 200, 412, 421, 423, 500 or 503."})
	case e.model.noteAnswer(t, a.Status):
	case earlier != 0:
		e.fail(script.Failure{Saw: fmt.Sprintf("%s, but an earlier copy got %d. A retry must get the same answer.", said, earlier)})
	case a.OK():
		e.fail(script.Failure{Saw: said + ", but it cannot have happened: its conditions did not all hold at one instant, or a reader has seen otherwise."})
	case a.Status == stale:
		e.fail(script.Failure{Saw: said + ". But either it has happened, or all its conditions held."})
	default:
		e.fail(script.Failure{Saw: said + ", which means that it did not happen. But a reader has seen it."})
	}
}

// insist sends t, which has a session, until it gets 200 or 412.
func (e *episode) insist(t *clientTxn) {
	settled := e.poll(e.Limit(), func() bool {
		e.send(t)
		return e.awaitAnswers()
	})
	if !settled {
		e.failWaiting(t.request.Text, "neither 200 nor 412")
	}
}

// poll is Within for requests that may meet a lock. It pauses longer, since a dozen episodes poll at once.
func (e *episode) poll(limit time.Duration, succeeds func() bool) bool {
	const pause = 60 * time.Millisecond
	return e.Within(limit, func() bool {
		if succeeds() {
			return true
		}
		e.Sleep(pause)
		return false
	})
}

// failWaiting ends the script because something has not been served in time.
func (e *episode) failWaiting(request string, last any) {
	e.fail(script.Failure{
		Waited: e.Limit(), Hint: e.parts.diagnoseWait(e),
		Saw: fmt.Sprintf("For %v, “%s” got %v, although all groups could be reached.", e.Limit().Round(time.Second), request, last),
	})
}

// beginMove asks for a shard to be moved, and does not wait for the answer.
func (e *episode) beginMove(shard string, to *script.Group) {
	answered := make(chan struct{})
	e.owners[shard], e.astray, e.moving = to, append(e.astray, shard), answered
	go func() {
		defer close(answered)
		e.AskNode(e.shardMap, e.shardMap.Leader(), moveRequest(shard, to.Name).About(e.topic), e.Limit())
	}()
}

// finishMoves asks for each move that may be unfinished, until it gets 200.
func (e *episode) finishMoves() {
	if e.moving != nil {
		<-e.moving
	}
	for _, shard := range e.astray {
		q := moveRequest(shard, e.owners[shard].Name).About(e.topic)
		a := e.AskAmong(e.shardMap, e.shardMap.Running(), q, e.Limit())
		if !a.OK() {
			e.failWaiting(q.Text, a)
		}
	}
	e.astray, e.moving = nil, nil
}

// rotateShards moves each shard to the next group.
func (e *episode) rotateShards() {
	for _, shard := range e.shards {
		e.owners[shard] = e.groups[(slices.Index(e.groups, e.owners[shard])+1)%len(e.groups)]
	}
	e.astray = slices.Clone(e.shards)
	e.finishMoves()
}

// gatherShards moves all shards to one group.
func (e *episode) gatherShards() {
	to := pick(e.rng, e.groups)
	for _, shard := range e.shards {
		e.owners[shard] = to
	}
	e.astray = slices.Clone(e.shards)
	e.finishMoves()
}

// beginHeld sends the episode's main transaction, and waits until its coordinator has come to a moment or has answered.
func (e *episode) beginHeld(t *clientTxn, at moment) {
	e.parts.restartCount(e)
	e.main, e.trap, e.heldAt = t, e.setTrap(e.topic, at), at
	e.send(t)
	answer := e.awaited[len(e.awaited)-1].answer
	e.Within(e.Limit(), func() bool { return e.trap.sprung.Load() || len(answer) > 0 })
	if e.trap.sprung.Swap(true) { // one that has not sprung never will
		e.Tell(script.Line{To: "map", Topic: e.topic, Text: "is held up " + at.String()})
	}
}

// release gives the held message a fate.
func (e *episode) release(f fate) { e.trap.fate <- f }
