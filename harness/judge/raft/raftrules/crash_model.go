package raftrules

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"zeyrho/harness/judge/requests"
	"zeyrho/harness/rig/curl"
)

// model is what a store must hold, given its answers so far. A model never changes, so each moment of a
// recording can keep its own.
type model struct {
	items    items
	version  uint64     // the highest that the store has shown
	sessions []exchange // the last write of each session, the latest at the end; number 0 if it has none yet
}

// exchange is a write and its answer.
type exchange struct {
	requests.Request
	answer
}

// answer is the part of a write's answer that a retry must repeat.
type answer struct {
	status  int    // 200 for any success
	version uint64 // 0 for a refusal, or if nobody has seen it
}

func answerIn(reply curl.Reply) answer {
	if reply.OK() {
		return answer{http.StatusOK, reply.Version()}
	}
	return answer{status: reply.StatusCode}
}

func (a answer) matches(want answer) bool {
	return a.status == want.status && (a.version == want.version || want.version == 0)
}

func (a answer) String() string {
	switch {
	case a.status != http.StatusOK:
		return fmt.Sprint("status ", a.status)
	case a.version == 0:
		return "success"
	}
	return fmt.Sprint("version ", a.version)
}

// statusFor returns the right status for q, a new write that deletes no absent key.
func (m *model) statusFor(q requests.Request) int {
	for key, version := range q.Txn().If {
		if m.items[key].version != uint64(version) {
			return http.StatusPreconditionFailed
		}
	}
	return http.StatusOK
}

// after returns the model after q, which takes that version if it succeeds.
func (m *model) after(q requests.Request, version uint64) *model {
	next := &model{items: maps.Clone(m.items), version: m.version, sessions: m.sessions}
	a := answer{status: m.statusFor(q)}
	if a.status == http.StatusOK {
		a.version, next.version = version, max(m.version, version)
		for key, value := range q.Txn().Put {
			next.items[key] = item{value, version}
		}
		for _, key := range q.Txn().Delete {
			delete(next.items, key)
		}
	}
	if q.InSession {
		return next.withSession(exchange{q, a})
	}
	return next
}

// withSession returns the model in which last is the last write of its session.
func (m *model) withSession(last exchange) *model {
	others := slices.DeleteFunc(slices.Clone(m.sessions), func(e exchange) bool { return e.Session == last.Session })
	return &model{items: m.items, version: m.version, sessions: append(others, last)}
}

// numbered returns q as the next write of the latest session.
func (m *model) numbered(q requests.Request) requests.Request {
	last := m.sessions[len(m.sessions)-1]
	q.InSession, q.Session, q.Number = true, last.Session, last.Number+1
	return q
}

// explain returns the model of a store that holds got after a power failure: m itself, or m after the unanswered
// write, which may be nil. If neither fits, it returns a complaint, and whether got holds a part of that write.
func (m *model) explain(got items, unanswered *requests.Request) (fitting *model, complaint string, isPartial bool) {
	if maps.Equal(got, m.items) {
		return m, "", false
	}
	const lost = "has lost a write that it had acknowledged: "
	if unanswered == nil {
		return nil, lost + got.firstDifference(m.items), false
	}

	var version uint64
	for key := range unanswered.Txn().Put {
		version = max(version, got[key].version)
	}
	applied := m.after(*unanswered, version)
	if maps.Equal(got, applied.items) {
		return applied, "", false
	}
	for _, key := range got.keysWith(m.items) {
		if got[key] != m.items[key] && got[key] != applied.items[key] {
			return nil, lost + got.difference(key, m.items), false
		}
	}
	return nil, fmt.Sprintf("has applied only a part of the transaction %v: %s", unanswered.Txn(), got.firstDifference(applied.items)), true
}

// items is what a store holds, by key.
type items map[string]item

type item struct {
	value   string
	version uint64
}

// keysWith returns the keys of both stores, sorted.
func (all items) keysWith(other items) []string {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(all)), maps.Keys(other))
	slices.Sort(keys)
	return slices.Compact(keys)
}

// latestKey returns a key with the highest version. There must be one.
func (all items) latestKey() string {
	return slices.MaxFunc(slices.Sorted(maps.Keys(all)), func(a, b string) int { return cmp.Compare(all[a].version, all[b].version) })
}

// firstDifference describes the first key that is not as wanted, or returns "".
func (all items) firstDifference(want items) string {
	for _, key := range all.keysWith(want) {
		if all[key] != want[key] {
			return all.difference(key, want)
		}
	}
	return ""
}

func (all items) difference(key string, want items) string {
	if all.describe(key) == want.describe(key) {
		return fmt.Sprintf("the end of the value of %q is wrong", key)
	}
	return fmt.Sprintf("the key %q is %s, and must be %s", key, all.describe(key), want.describe(key))
}

func (all items) describe(key string) string {
	it, found := all[key]
	switch {
	case !found:
		return "absent"
	case it.version == 0:
		return fmt.Sprintf("%.12q", it.value)
	}
	return fmt.Sprintf("%.12q at version %d", it.value, it.version)
}
