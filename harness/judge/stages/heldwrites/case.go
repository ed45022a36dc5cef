package heldwrites

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"zeyrho/harness/judge/fixture"
	"zeyrho/harness/judge/requests"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
)

// testCase is a choice with keys of its own, and what has happened to them.
type testCase struct {
	choice
	key    string // its other keys begin with this one
	before state

	first, second *call   // the write and its rival
	writes        []write // those of them that the model orders
	narrative     []string
}

// prepare gives the key of c its earlier state.
func (t *test) prepare(c *testCase) {
	if c.beginsAbsent() {
		return
	}
	form := requests.Form{Verb: requests.Put, InSession: true} // so that no second copy can turn up later
	q := t.inSession(requests.Request{Form: form, Key: c.key, Value: "old"})
	if a, ok := t.require(q.HTTP()); ok {
		c.before = state{c.key: {Key: c.key, Value: q.Value, Version: a.Version()}}
	}
	t.sessions.putBack(q)
}

// makeRequests gives c its write and its rival.
func (t *test) makeRequests(c *testCase) {
	request := func(form requests.Form, value string) requests.Request {
		version := max(1, int(c.before[c.key].Version)) // an absent key is at no version
		return requests.Request{Form: form, Key: c.key, Value: value, Version: version, Other: c.key + "-" + value}
	}
	first := t.inSession(request(c.write, "held"))
	second := first
	switch {
	case c.rival.isRetry:
	case c.rival.isNext:
		second = request(requests.Form{Verb: requests.Put, InSession: true}, "next")
		second.Session, second.Number = first.Session, first.Number+1
	default:
		second = t.inSession(request(c.rival.form, "rival"))
	}
	c.first, c.second = &call{Request: first}, &call{Request: second}
}

// settle finds out as much about the writes of c as a client can, once the fault is over.
func (t *test) settle(c *testCase) {
	c.tell("before", c.before)
	c.tell("write", c.first.HTTP())
	c.tell("answered", c.first.reply)
	c.tell("rival", c.second.HTTP())
	c.tell("answered", c.second.reply)
	switch {
	case c.rival.isRetry:
		t.retry(c, "write", c.first, c.second)
	case c.rival.isNext:
		t.retry(c, "rival", c.second)
		t.retrySuperseded(c)
	case c.second.IsRead():
		t.retry(c, "write", c.first)
	default:
		t.retry(c, "write", c.first)
		t.retry(c, "rival", c.second)
	}
}

// retry sends a write again if it has a session, and records its outcome. All its copies must get one answer.
func (t *test) retry(c *testCase, name string, copies ...*call) {
	q := copies[0].Request
	if !q.InSession {
		c.record(q, copies[0].reply)
		return
	}
	a, ok := t.askAgain(c, name, q)
	if !ok {
		return
	}
	c.record(q, a)
	t.sessions.putBack(q)
	if !outcomeOf(a).isSettled() {
		t.failCase(c, fixture.CauseOf(a), "a retry of a session's latest write was refused.")
	}
	for _, earlier := range copies {
		differs := func(b curl.Reply) bool { return a.StatusCode != b.StatusCode || a.OK() && a.Version() != b.Version() }
		if outcomeOf(earlier.reply).isSettled() && differs(earlier.reply) {
			t.failCase(c, cause.RetryDiffers, "a retry did not get the first answer.")
		}
	}
}

// retrySuperseded sends the write of c again, after its session has moved on.
func (t *test) retrySuperseded(c *testCase) {
	c.record(c.first.Request, c.first.reply)
	if a, ok := t.askAgain(c, "write", c.first.Request); ok && a.StatusCode != http.StatusConflict {
		t.failCase(c, fixture.CauseOf(a), "a write with a lower number than its session's latest did not get 409.")
	}
}

func (c *testCase) record(q requests.Request, a curl.Reply) {
	w := write{Request: q, outcome: outcomeOf(a)}
	if w.outcome == changed {
		w.version = a.Version()
	}
	c.writes = append(c.writes, w)
}

// compare puts to the model what a list has shown of the keys of c.
func (t *test) compare(c *testCase, items []history.Item) {
	seen := state{}
	for _, item := range items {
		if strings.HasPrefix(item.Key, c.key) {
			seen[item.Key] = item
		}
	}
	if !c.before.canBecome(seen, c.writes) {
		c.tell("afterwards", seen)
		t.failCase(c, "", "no order of these requests explains both their answers and the keys afterwards.")
	}
}

func (c *testCase) tell(label string, what fmt.Stringer) {
	c.narrative = append(c.narrative, fmt.Sprintf("%-13s%s", label+":", what))
}

func (t *test) failCase(c *testCase, code, saw string) {
	t.fail(history.Event{Code: code}, c.describe(saw))
}

// describe returns saw, followed by the narrative of c.
func (c *testCase) describe(saw string) string {
	return fmt.Sprintf("%s %s\n%s", saw, c.choice, strings.Join(c.narrative, "\n"))
}

func (s state) String() string {
	if len(s) == 0 {
		return "the key is absent"
	}
	var items []string
	for _, key := range slices.Sorted(maps.Keys(s)) {
		items = append(items, fmt.Sprintf("%s is %s at version %d", describe.Excerpt(key), describe.QuotedExcerpt(s[key].Value), s[key].Version))
	}
	return strings.Join(items, ", ")
}

// caseEvent is the kind of event that describes a case. Its code is the case's key.
const caseEvent = "case"

// CaseOf describes the case whose key a checker's finding is about, or returns "".
func CaseOf(f check.Finding, h history.History) string {
	for _, op := range check.Cited(h, f) {
		key := op.Key
		if len(op.Writes) > 0 {
			key = op.Writes[0].Key
		}
		for _, e := range h.Events {
			if e.Kind == caseEvent && strings.HasPrefix(key, e.Code) {
				return fmt.Sprintf("What happened to %s: %s", e.Code, e.Text)
			}
		}
	}
	return ""
}
