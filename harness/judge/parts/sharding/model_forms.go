package sharding

import (
	"cmp"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/judge/requests"
)

// This file lets the model send every form of package requests.

// unusedVersion is a version that no key reaches.
const unusedVersion = 1_000_000

// requestFor fills in a form with a new value, and with the last version that the key has had.
func (m *model) requestFor(form requests.Form, key string) requests.Request {
	version := cmp.Or(m.shardOf(key).highest[key], unusedVersion)
	return requests.Request{Form: form, Key: key, Value: m.newValue(), Version: version, Other: key + "x"}
}

// writeOf returns r without its session, which session.next adds.
func writeOf(r requests.Request) *write {
	r.InSession = false
	w := &write{request: testbed.From(r), effect: r.Txn()}
	if r.Verb == requests.Delete && !r.InTxn {
		w.needs = r.Key
	}
	return w
}

// ask sends r to one group after another. If its form has a session, it is the next write of s.
func (m *model) ask(r requests.Request, s *session, groups ...*testbed.Group) {
	var numbered *write
	if r.InSession {
		numbered = s.next(writeOf(r))
	}
	for _, g := range groups {
		switch {
		case r.Verb == requests.Get:
			m.get(g, r.Key)
		case r.Verb == requests.List:
			m.list(g, firstCharacter(r.Key))
			m.list(g, r.Key)
		case r.InSession:
			m.send(g, numbered)
		default:
			m.send(g, writeOf(r))
		}
	}
}

// checkRefusals sends every form of request without a session to a group that does not serve the key.
func (m *model) checkRefusals(g *testbed.Group, key string) {
	for _, form := range requests.All(requests.Features{Txns: true}) {
		r, hint := m.requestFor(form, key), ""
		r.Other = "" // it would be a second reason to refuse
		switch {
		case form.Verb == requests.List:
			hint = "A list has a key too: its prefix."
		case form.InTxn:
			hint = "Check the keys in all three parts of a transaction, even those that it only reads, and before its conditions."
		}
		m.Suspect(hint, func() { m.ask(r, nil, g) })
	}
}
