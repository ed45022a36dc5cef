package sharding

import (
	"maps"
	"net/http"
	"slices"

	"zeyrho/harness/judge/parts/testbed"
)

// This file knows which values a trial's keys may have. A transaction may take effect at any instant between
// its request and its answer, or at any later one if that answer left it unknown. So the model keeps every state
// that fits the answers so far. An answer is wrong if it leaves no state.

// keysPerTrial is the number of a trial's keys.
const keysPerTrial = 4

// absent stands for the value of a key that does not exist. No trial writes it.
const absent = ""

// What has become of a transaction in one state.
const (
	pending    = '-'
	happened   = 'y'
	conflicted = 'n' // a condition did not hold
)

// trialState is one way in which things may have gone.
type trialState struct {
	values   [keysPerTrial]string
	outcomes string // a byte for each transaction
}

// clientTxn is a client's transaction, or a plain write. No two write the same value.
type clientTxn struct {
	index   int            // in trialState.outcomes
	expects map[int]string // for each key with a condition, the value that it had at that version
	writes  map[int]string // for each key, its new value or absent

	name       string // what the narrative calls it
	request    testbed.Request
	hasSession bool
	later      []*clientTxn // the transactions that follow it in its session

	underWay   int  // how many of its copies have not been answered
	wasUnknown bool // a copy has left the outcome unknown
	answer     int  // 200 or 412, once a copy has got that
}

// wasRefused reports whether every copy of t has been told that it did not happen, and may be sent again.
func (t *clientTxn) wasRefused() bool { return t.answer == 0 && t.underWay == 0 && !t.wasUnknown }

// isOvertaken reports whether a later transaction of t's session has got 200. From then on, t must not take effect.
func (t *clientTxn) isOvertaken() bool {
	return slices.ContainsFunc(t.later, func(next *clientTxn) bool { return next.answer == http.StatusOK })
}

// trialStates is the model of one trial.
type trialStates struct {
	txns     []*clientTxn
	possible map[trialState]bool
}

func newTrialStates() trialStates { return trialStates{possible: map[trialState]bool{{}: true}} }

// add notes a transaction that has not been sent yet.
func (m *trialStates) add(t *clientTxn) {
	t.index, m.txns = len(m.txns), append(m.txns, t)
	longer := map[trialState]bool{}
	for w := range m.possible {
		w.outcomes += string(pending)
		longer[w] = true
	}
	m.possible = longer
}

// after returns w once t has been tried.
func (w trialState) after(t *clientTxn) trialState {
	outcome := happened
	for key, value := range t.expects {
		if w.values[key] != value {
			outcome = conflicted
		}
	}
	if outcome == happened {
		for key, value := range t.writes {
			w.values[key] = value
		}
	}
	w.outcomes = w.outcomes[:t.index] + string(outcome) + w.outcomes[t.index+1:]
	return w
}

// advance adds the states that may have come about since the last answer.
func (m *trialStates) advance() {
	for queue := slices.Collect(maps.Keys(m.possible)); len(queue) > 0; queue = queue[1:] {
		for _, t := range m.txns {
			if queue[0].outcomes[t.index] != pending || t.underWay == 0 && !t.wasUnknown {
				continue
			}
			next := queue[0].after(t)
			isTooLate := next.outcomes[t.index] == happened && t.isOvertaken()
			if !isTooLate && !m.possible[next] {
				m.possible[next], queue = true, append(queue, next)
			}
		}
	}
}

// keep drops the states that do not fit an answer. If none fits, it drops nothing and reports false.
func (m *trialStates) keep(fits func(trialState) bool) bool {
	left := maps.Clone(m.possible)
	maps.DeleteFunc(left, func(w trialState, _ bool) bool { return !fits(w) })
	if len(left) > 0 {
		m.possible = left
	}
	return len(left) > 0
}

// noteSent notes that a copy of t is on its way.
func (m *trialStates) noteSent(t *clientTxn) {
	m.advance()
	t.underWay++
}

// isCertain reports whether a key can have only one value now.
func (m *trialStates) isCertain(key int) bool {
	m.advance()
	return len(m.valuesOf(key)) == 1
}

// noteRead reports whether a key may have a value.
func (m *trialStates) noteRead(key int, value string) bool {
	m.advance()
	return m.keep(func(w trialState) bool { return w.values[key] == value })
}

// noteAnswer reports whether a copy of t may get a status. 0 stands for no answer.
func (m *trialStates) noteAnswer(t *clientTxn, status int) bool {
	m.advance()
	t.underWay--
	has := func(outcome byte) func(trialState) bool {
		return func(w trialState) bool { return w.outcomes[t.index] == outcome }
	}
	switch {
	case status == http.StatusOK:
		t.answer = status
		return m.keep(has(happened))
	case status == stale:
		t.answer = status
		return m.keep(has(conflicted))
	case status == 0, status == http.StatusInternalServerError, status == http.StatusConflict:
		t.wasUnknown = true
	case t.wasRefused():
		return m.keep(has(pending))
	}
	return true
}

// valuesOf returns the values that a key may have, in order.
func (m *trialStates) valuesOf(key int) []string {
	values := map[string]bool{}
	for w := range m.possible {
		values[w.values[key]] = true
	}
	return slices.Sorted(maps.Keys(values))
}
