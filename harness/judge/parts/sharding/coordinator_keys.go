package sharding

import (
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strings"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/judge/requests"
	"zeyrho/harness/util/slicesx"
)

// This file holds a trial's reads and writes of single keys, which go to the groups.

var (
	plainGet    = requests.Form{Verb: requests.Get}
	plainPut    = requests.Form{Verb: requests.Put}
	plainDelete = requests.Form{Verb: requests.Delete}
)

// look reads every key, and waits for its lock.
func (t *trial) look() {
	keys := t.rng.Perm(keysPerTrial)
	for _, key := range slices.DeleteFunc(keys, t.isReadable) { // so all groups start their recovery at once
		t.insistAtGroup(plainGet, key)
	}
}

// peek reads every key once, and reports whether all were served.
func (t *trial) peek() bool {
	return len(slices.DeleteFunc(t.rng.Perm(keysPerTrial), t.isReadable)) == 0
}

// isReadable reads a key once. The narrative leaves out a refusal.
func (t *trial) isReadable(key int) bool {
	_, a := t.askGroup(plainGet, key)
	if isTurnedAway(a) {
		t.Omit(a.Line)
	}
	return !isTurnedAway(a)
}

func isTurnedAway(a testbed.Answer) bool { return a.Status == locked || a.Status == wrongGroup }

// insistAtGroup sends requests of a form until one is served. The narrative shows only the last.
func (t *trial) insistAtGroup(form requests.Form, key int) {
	var q testbed.Request
	var last testbed.Answer
	isServed := t.poll(t.Limit(), func() bool {
		t.Omit(last.Line)
		q, last = t.askGroup(form, key)
		return !isTurnedAway(last)
	})
	if !isServed {
		t.failWaiting(q.Text, last)
	}
}

// askGroup sends a request of a form to a key's group, once, and judges the answer.
func (t *trial) askGroup(form requests.Form, key int) (testbed.Request, testbed.Answer) {
	t.noteAnswers()
	switch form.Verb {
	case requests.Get:
		return t.get(key)
	case requests.List:
		return t.list(key)
	}
	return t.write(form, key)
}

// askOwner is askGroups, beginning with the group that should own key.
func (t *trial) askOwner(key int, q testbed.Request) testbed.Answer {
	_, a := askGroups(t.Script, testbed.BeginningWith(t.owners[firstCharacter(t.keys[key])], t.groups), q.About(t.topic))
	return a
}

// askGroups sends q to one group after another, and returns the first that serves its key. If none does, the answer is 421.
func askGroups(s *testbed.Script, groups []*testbed.Group, q testbed.Request) (g *testbed.Group, a testbed.Answer) {
	for _, g = range groups {
		if a = s.Ask(g, q); a.Status != wrongGroup {
			break
		}
		s.Omit(a.Line)
	}
	return g, a
}

func (t *trial) get(key int) (testbed.Request, testbed.Answer) {
	q := testbed.Get(t.keys[key])
	a := t.askOwner(key, q)
	var item testbed.Item
	switch {
	case t.Over(), isTurnedAway(a):
		return q, a
	case a.OK():
		item = testbed.Item{Value: []byte(a.Body), Version: a.Version}
	case a.Status != http.StatusNotFound:
		t.failStatus(q, a, "200, 404, 421 or 423")
	}
	isOldNews := t.model.isCertain(key) && item.Version == t.lastSeen[key].Version
	t.judgeItem(q, a, key, item)
	if isOldNews {
		t.Omit(a.Line)
	}
	return q, a
}

func (t *trial) list(key int) (testbed.Request, testbed.Answer) {
	prefix := t.prefixIn(t.shards[key])
	q := testbed.List(prefix)
	a := t.askOwner(key, q)
	switch {
	case t.Over(), isTurnedAway(a):
	case hasMorePages(a): // a key that is missing may still exist
	case a.OK():
		t.judgeList(prefix, a)
	default:
		t.failStatus(q, a, "200, 421 or 423")
	}
	return q, a
}

func hasMorePages(list testbed.Answer) bool {
	var page struct{ More bool }
	return json.Unmarshal([]byte(list.Body), &page) == nil && page.More
}

// judgeList judges what a list says about the trial's keys.
func (t *trial) judgeList(prefix string, a testbed.Answer) {
	for key, name := range t.keys {
		var item testbed.Item
		if i := slices.IndexFunc(a.Items, func(listed testbed.Item) bool { return listed.Key == name }); i >= 0 {
			item = a.Items[i]
		}
		if strings.HasPrefix(name, prefix) {
			t.judgeItem(testbed.List(prefix), a, key, item)
		}
	}
}

// judgeItem judges what an answer says about a key. The zero item means that the key is absent.
func (t *trial) judgeItem(q testbed.Request, a testbed.Answer, key int, item testbed.Item) {
	value := string(item.Value)
	said := fmt.Sprintf("By %s's answer to “%s”, %s is %s", a.Line.To, q.Text, t.keys[key], describeValue(value))
	if !t.model.noteRead(key, value) {
		possible := strings.Join(slicesx.Map(t.model.valuesOf(key), describeValue), " or ")
		saw := fmt.Sprintf("%s. By the earlier answers, it must be %s: a transaction happens in all its groups or in none, and only once.", said, possible)
		if t.main != nil && t.main.isOvertaken() {
			saw += sessionOrder
		}
		t.fail(testbed.Failure{Saw: saw, Hint: t.parts.diagnoseRead(t, a.Line.To)})
	}
	if version, seen := t.versions[value]; seen && version != item.Version {
		t.fail(testbed.Failure{Saw: fmt.Sprintf("%s at version %d, but that value had version %d before. It was written twice.", said, item.Version, version)})
	}
	t.versions[value], t.lastSeen[key] = item.Version, item
}

func describeValue(value string) string {
	if value == absent {
		return "absent"
	}
	return testbed.Shown(value)
}

// newWrite adds a write to the model. It has no keys yet.
func (t *trial) newWrite() *clientTxn {
	txn := &clientTxn{name: "that txn", expects: map[int]string{}, writes: map[int]string{}}
	t.model.add(txn)
	return txn
}

// addKey makes txn do with a key what a form says, at the version that was last seen. It returns that as a request.
func (t *trial) addKey(txn *clientTxn, form requests.Form, key int) requests.Request {
	form.InSession = false // see setSession
	q := requests.Request{Form: form, Key: t.keys[key], Version: t.lastSeen[key].Version}
	switch {
	case form.Condition == requests.IfAbsent:
		txn.expects[key] = absent
	case form.Condition == requests.IfVersion && q.Version == 0: // it has none, so demand what it never had
		q.Version, txn.expects[key] = math.MaxInt32, t.newValue()
	case form.Condition == requests.IfVersion:
		txn.expects[key] = string(t.lastSeen[key].Value)
	}
	switch form.Verb {
	case requests.Put:
		q.Value = t.newValue()
		txn.writes[key] = q.Value
	case requests.Delete:
		txn.writes[key] = absent
	}
	return q
}

func (t *trial) write(form requests.Form, key int) (testbed.Request, testbed.Answer) {
	txn := t.newWrite()
	txn.request = testbed.From(t.addKey(txn, form, key))
	if form.InSession {
		txn.setSession(t.openSession(t.groups[key]), fmt.Sprint("r", txn.index), 1)
	}
	t.model.noteSent(txn)
	q, a := txn.request, t.askOwner(key, txn.request)
	status := a.Status
	if a.OK() {
		status = http.StatusOK
	}
	fits := t.model.noteAnswer(txn, status)

	switch {
	case t.Over(), isTurnedAway(a):
	case status == http.StatusNotFound && form.Verb == requests.Delete && !form.InTxn:
		t.judgeItem(q, a, key, testbed.Item{})
	case !a.OK() && status != stale:
		t.failStatus(q, a, "a success, 412, 421 or 423")
	case !fits:
		t.fail(testbed.Failure{Saw: fmt.Sprintf("%s answered “%s” with %s. By the earlier answers, that is wrong: a transaction happens in all its groups or in none, and only once.", a.Line.To, q.Text, a)})
	case a.OK() && form.Verb == requests.Put:
		value := txn.writes[key]
		t.versions[value], t.lastSeen[key] = a.Version, testbed.Item{Value: []byte(value), Version: a.Version}
	case a.OK() && form.Verb == requests.Delete:
		t.lastSeen[key] = testbed.Item{}
	}
	return q, a
}

func (t *trial) failStatus(q testbed.Request, a testbed.Answer, allowed string) {
	t.fail(testbed.Failure{Saw: fmt.Sprintf("%s answered “%s” with %s. The answer must be %s.", a.Line.To, q.Text, a, allowed)})
}
