package sharding

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"time"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/judge/requests"
	"zeyrho/harness/rig/edgecase"
)

// trial is the run of one case: a transaction, and whatever else touches its keys. One goroutine at a time runs it.
type trial struct {
	*deployment
	*lane
	txnCase
	partsOfTrial
	number  int
	rng     *rand.Rand
	makeWay func() // see inEach

	keys     [keysPerTrial]string // one in each group, and then the extraKey
	roles    [keysPerTrial]keyRole
	model    trialStates
	lastSeen [keysPerTrial]testbed.Item
	versions map[string]int // of each value that has been seen
	written  int            // how many values have been made up

	main        *clientTxn
	sessionName string // "" if main has no session
	awaited     []awaited
	finishMove  func() // nil unless a move has been begun

	trap      *trap
	isReached bool // the transaction has come to the case's moment
}

// extraKey is the second key in one of a trial's shards. The seed chooses its shard and its role.
const extraKey = keysPerTrial - 1

func (d *deployment) newTrial(c txnCase, l *lane) *trial {
	d.trialCount++
	t := &trial{
		deployment: d, lane: l, txnCase: c,
		number: d.trialCount, topic: fmt.Sprintf("(%d)", d.trialCount),
		rng: rand.New(rand.NewPCG(d.Rand.Uint64(), 0)), makeWay: func() {},
		model: newTrialStates(), versions: map[string]int{},
	}
	for key, shard := range l.shards {
		t.keys[key], t.roles[key] = t.prefixIn(shard)+"1", c.others
	}
	t.roles[c.group] = c.role
	t.keys[extraKey], t.roles[extraKey] = t.drawExtraKey(), pick(t.rng, everyRole())
	t.fate, t.session, t.origin = cmp.Or(c.fate, pass), cmp.Or(c.session, withSession), cmp.Or(c.origin, keyIsLocal)
	t.order = cmp.Or(c.order, pick(t.rng, everyOrder))

	d.setOrder(t.topic, t.order)
	d.parts.register(t)
	l.trials = append(l.trials, t)
	return t
}

// prefixIn returns a prefix that no other trial's keys have.
func (t *trial) prefixIn(shard string) string { return fmt.Sprint(shard, t.number, "-") }

func (t *trial) drawExtraKey() string {
	shard := pick(t.rng, t.shards)
	switch {
	case len(t.trials) == 0:
		return shard // the name of the shard's plan
	case t.oneIn(8):
		return t.prefixIn(shard) + "2" + pick(t.rng, oddKeyEnds())
	}
	return t.prefixIn(shard) + "2"
}

func (t *trial) oneIn(n int) bool { return t.rng.IntN(n) == 0 }

// newValue returns a value that no key of the trial has had.
func (t *trial) newValue() string {
	t.written++
	if t.oneIn(16) {
		return fmt.Sprint(10*t.written, " ", pick(t.rng, edgecase.TextValues()))
	}
	return fmt.Sprint(10 * t.written)
}

// writeKeys gives the keys their first values. One that is put without a condition may stay absent, unless a rival wants it.
func (t *trial) writeKeys() {
	for key, role := range t.roles {
		switch {
		case key == t.group && t.origin == keyHasMovedAndChanged: // setUp deletes it if need be
		case role.needsAbsentKey(), key != t.group && role.form().Condition == requests.Always && t.oneIn(2):
			continue
		}
		t.insistAtGroup(plainPut, key)
	}
}

// setUp brings the keys into the case's state, and makes its transaction.
func (t *trial) setUp() {
	switch {
	case t.origin == keyIsLocal:
		t.writeKeys()
	case t.origin == keyHasMoved:
	case t.role.needsAbsentKey():
		t.insistAtGroup(plainDelete, t.group)
	default:
		t.insistAtGroup(plainPut, t.group)
	}

	forms := map[int]requests.Form{}
	for i := range len(t.groups) - t.when.groupsLeftOut {
		key := (t.group + i) % len(t.groups)
		forms[key] = t.roles[key].form()
		if firstCharacter(t.keys[extraKey]) == t.shards[key] {
			forms[extraKey] = t.roles[extraKey].form()
		}
	}
	t.main = t.newTxn(forms)
	if t.session == withSession {
		t.sessionName = t.openSession(t.shardMap)
		t.main.setSession(t.sessionName, "s", 1)
	}
	if t.isOutdated {
		t.insistAtGroup(plainPut, t.group)
	}
}

// conclude lets everything end. Then the client retries, after a write that a second application would undo.
func (t *trial) conclude() {
	t.awaitAnswers()
	if t.finishMove != nil {
		t.finishMove()
	}
	t.look()
	if t.fate == strand || t.fate == duplicate || t.when.isInRecovery() {
		t.deliverCopies(t.rng, func(msg message) bool { return msg.topic == t.topic })
		t.look()
	}
	if !t.main.hasSession {
		return
	}

	t.insistAtGroup(plainPut, t.rng.IntN(keysPerTrial))
	if t.main.answer == 0 {
		t.send(t.main) // two copies at once
	}
	t.retry()
	if t.main.answer == stale && t.role.needsAbsentKey() {
		t.insistAtGroup(plainDelete, t.group) // the condition holds now, but a 412 is final
		t.retry()
	}
	t.look()
}

func (t *trial) openSession(g *testbed.Group) string {
	a := t.Ask(g, testbed.OpenSession().About(t.topic))
	if !a.OK() {
		t.fail(testbed.Failure{Saw: fmt.Sprintf("%s answered “open a session” with %s. The answer must be 201.", g.Name, a)})
	}
	t.Omit(a.Line)
	return a.Session
}

// poll is Within for requests that may meet a lock. It pauses longer, since dozens of trials poll at once.
func (t *trial) poll(limit time.Duration, succeeds func() bool) bool {
	const pause = 150 * time.Millisecond
	return t.Within(limit, func() bool {
		if succeeds() {
			return true
		}
		t.makeWay()
		t.Sleep(pause)
		return false
	})
}

// fail ends the script with this trial's narrative.
func (t *trial) fail(f testbed.Failure) {
	if t.Over() {
		return
	}
	if t.isReached {
		f.Saw += fmt.Sprintf(" The case: %s.", t.txnCase)
	}
	f.Hint = cmp.Or(f.Hint, t.parts.diagnose(t))
	t.FailWith(t.topic, f)
}

// failWaiting ends the script because something has not been served in time.
func (t *trial) failWaiting(request string, last any) {
	t.fail(testbed.Failure{
		Waited: t.Limit(), Hint: t.parts.diagnoseWait(t),
		Saw: fmt.Sprintf("For %v, “%s” got %v, although all groups could be reached.", t.Limit().Round(time.Second), request, last),
	})
}
