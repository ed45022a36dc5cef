package scenario

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"zeyrho/harness/check"
)

// The questions in this file do for levels 3 and 4 what hello does for level 1. They leave no key
// behind, so the scenario can carry on as if nobody had asked.

// begins makes a scenario begin with questions and end there if an answer is wrong. Between rounds
// of questions, the store is killed and restarted.
func begins(checker string, s Scenario, questions ...func(*guest) []greeting) Scenario {
	run := s.Cells[0].Run
	s.Cells[0].Checkers = with([]check.Checker{check.Witness(checker)}, s.Cells[0].Checkers...)
	s.Cells[0].Run = func(r *Run) {
		if r.polite(checker, questions...) {
			run(r)
		}
	}
	return s
}

// numbered asks what happens to a request that arrives twice, or too late.
func (g *guest) numbered() []greeting {
	const seats = "/kv/seats"
	return []greeting{
		{ask{"POST", "/sessions", "", ""}, g.opened},
		{ask{"PUT", seats, "40", "Idempotency-Key: SESSION/1"}, g.done},
		{ask{"PUT", seats, "39", "Idempotency-Key: SESSION/2"}, g.done},
		{ask{"PUT", seats, "39", "Idempotency-Key: SESSION/2"}, g.again},
		{ask{"PUT", seats, "40", "Idempotency-Key: SESSION/1"}, is(409)},
		{ask{"PUT", seats, "41", "Idempotency-Key: nobody/1"}, is(410)},
		{ask{"GET", seats, "", ""}, g.holds("39")},
		{ask{"DELETE", seats, "", ""}, g.done},
	}
}

// opened expects a new session.
func (g *guest) opened(a reply) string {
	var got struct{ Session string }
	if is(201, 200)(a) != "" || json.Unmarshal([]byte(a.body), &got) != nil || got.Session == "" {
		return `201 Created, and the body {"session":"NAME"}`
	}
	g.session = got.Session
	return ""
}

// again expects the same answer that the last write got.
func (g *guest) again(a reply) string {
	if is(204, 200, 201)(a) == "" && a.Header.Get("ETag") == g.last {
		return ""
	}
	return fmt.Sprintf("204 No Content, ETag: %s: the answer that this request got the first time", g.last)
}

// transacted sends one transaction that must commit and one that must not.
func (g *guest) transacted() []greeting {
	return []greeting{
		{ask{"PUT", "/kv/alice", "100", ""}, g.done},
		{ask{"POST", "/txn", `{"if":{"alice":NOW,"bob":0},"put":{"bob":"90"},"delete":["alice"]}`, ""}, g.committed},
		{ask{"GET", "/kv/alice", "", ""}, is(404)},
		{ask{"GET", "/kv/bob", "", ""}, g.holds("90")},
		{ask{"POST", "/txn", `{"if":{"bob":0},"put":{"bob":"1","carol":"2"}}`, ""}, is(412)},
		{ask{"GET", "/kv/carol", "", ""}, is(404)},
	}
}

// kept asks what is left of those transactions after a restart.
func (g *guest) kept() []greeting {
	return []greeting{
		{ask{"GET", "/kv/bob", "", ""}, g.holds("90")},
		{ask{"GET", "/kv/alice", "", ""}, is(404)},
		{ask{"DELETE", "/kv/bob", "", ""}, g.done},
	}
}

// committed expects a transaction to commit with a higher version.
func (g *guest) committed(a reply) string {
	before, _ := strconv.ParseUint(strings.Trim(g.last, `"`), 10, 64)
	var got struct{ Version uint64 }
	if a.StatusCode != 200 || json.Unmarshal([]byte(a.body), &got) != nil || got.Version <= before {
		return fmt.Sprintf(`200 OK, and the body {"version":%d}`, before+1)
	}
	g.old, g.last = g.last, fmt.Sprintf(`"%d"`, got.Version)
	return ""
}
