package sharding

import (
	"fmt"
	"slices"
	"time"

	"zeyrho/harness/judge/parts/testbed"
)

// This file finds the moments of a reader's two-phase commit by watching it, and holds a transaction at one of them.

// txnMoment is a moment of a transaction, or of the recovery that follows the loss of one of its messages.
type txnMoment struct {
	at   moment
	loss moment // the zero value means that nothing was lost

	groupsLeftOut int // a transaction with fewer groups has other messages
}

func (m txnMoment) isInRecovery() bool { return m.loss != moment{} }

// isQuestion reports whether m belongs to a group's message, which is sent only if the coordinator stays silent.
func (m txnMoment) isQuestion() bool { return m.at.do == questionName(1) }

func (m txnMoment) String() string {
	switch {
	case m.groupsLeftOut > 0:
		return fmt.Sprintf("%s, with keys in %d of the groups", m.at, len(groupNames)-m.groupsLeftOut)
	case !m.isInRecovery():
		return m.at.String()
	case m.loss.after:
		return fmt.Sprintf("%s, once the answer to the %s is lost", m.at, m.loss.do)
	}
	return fmt.Sprintf("%s, once the %s is lost", m.at, m.loss.do)
}

func beforeAndAfter(message string) []moment { return []moment{{message, false}, {message, true}} }

// watchCommit returns the moments of an undisturbed transaction, and the number of its first commit message.
func (d *deployment) watchCommit(groupsLeftOut int) (moments []txnMoment, firstCommit int) {
	t := d.newTrials([]txnCase{{when: txnMoment{groupsLeftOut: groupsLeftOut}}})[0]
	t.setUp()
	t.insist(t.main)
	t.look()

	type sent struct{ do, to string }
	var messages []sent
	for _, p := range d.parts.passagesOf(t) {
		if msg := (sent{p.Do, p.to}); p.from == d.shardMap.Name && p.Do != abort && !slices.Contains(messages, msg) {
			messages = append(messages, msg)
		}
	}
	for i := range max(1, len(messages)) { // a coordinator that cannot be held still meets its rivals
		for _, at := range beforeAndAfter(messageName(i + 1)) {
			moments = append(moments, txnMoment{at: at, groupsLeftOut: groupsLeftOut})
		}
	}
	return moments, 1 + max(0, slices.IndexFunc(messages, func(msg sent) bool { return msg.do == commit }))
}

// watchSmallCommits returns the moments of transactions with fewer groups, for which a coordinator may take a shortcut.
func (d *deployment) watchSmallCommits() (all []txnMoment) {
	for groupsLeftOut := 1; groupsLeftOut < len(d.groups); groupsLeftOut++ {
		moments, _ := d.watchCommit(groupsLeftOut)
		all = append(all, moments...)
	}
	return all
}

// watchRecovery loses the first commit, or its answer. It returns the moments of what the store sends then: the
// coordinator's next message, and the first question of a group.
func (d *deployment) watchRecovery(firstCommit int) (followUps, questions []txnMoment) {
	var cases []txnCase
	for _, loss := range beforeAndAfter(messageName(firstCommit)) {
		for _, at := range slices.Concat(beforeAndAfter(messageName(firstCommit+1)), beforeAndAfter(questionName(1))) {
			cases = append(cases, txnCase{when: txnMoment{at: at, loss: loss}})
		}
	}
	for _, c := range d.disturb(cases) {
		if c.when.isQuestion() {
			questions = append(questions, c.when)
		} else {
			followUps = append(followUps, c.when)
		}
	}
	return followUps, questions
}

// beginHeld sends the trial's transaction, and waits until it has come to the case's moment, or will not.
func (t *trial) beginHeld() (sent awaited) {
	t.trap = t.setTrap(t.topic, t.when.at)
	var loss *trap
	if t.when.isInRecovery() {
		loss = t.setTrap(t.topic, t.when.loss)
	}
	sent = t.send(t.main)

	isOnCourse := true
	if loss != nil {
		isOnCourse = t.awaitTrap(loss, sent)
		t.isCutOff.Store(t.when.isQuestion())
		loss.fate <- strand
	}
	if isOnCourse && t.when.isQuestion() {
		t.poll(t.Limit(), func() bool { return t.trap.sprung.Load() || t.peek() })
	}
	t.isReached = t.awaitTrap(t.trap, sent) && isOnCourse
	t.isCutOff.Store(false)
	if t.isReached {
		t.Tell(testbed.Line{To: "network", Topic: t.topic, Text: "holds the transaction up " + t.when.at.String()})
	}
	return sent
}

// awaitTrap reports whether a message of a transaction springs a trap. If not, none ever will.
func (t *trial) awaitTrap(set *trap, sent awaited) bool {
	const afterAnswer = 200 * time.Millisecond // a coordinator may answer before it tells the groups
	t.Within(t.Limit(), func() bool { return set.sprung.Load() || sent.isAnswered() })
	t.Within(afterAnswer, set.sprung.Load)
	return set.sprung.Swap(true)
}

// release gives the held message its fate.
func (t *trial) release() { t.trap.fate <- t.fate }
