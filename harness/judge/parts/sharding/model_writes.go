package sharding

import (
	"fmt"
	"net/http"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/judge/requests"
)

// write is a put, a delete or a transaction. It may be sent more than once if it has a session.
type write struct {
	request testbed.Request
	effect  testbed.Txn
	needs   string // for a delete, the key that must exist

	session *session // nil if it has none
	number  int
	first   *testbed.Answer // nil until a group that serves its keys has answered
}

// session is a client that numbers its writes.
type session struct {
	name, alias string
	writes      []*write
	opening     *testbed.Line
}

func putOf(key, value string) *write { return writeOf(requests.PutOf(key, value)) }

func putIf(key, value string, version int) *write {
	return &write{request: testbed.PutIf(key, value, version), effect: testbed.Txn{If: map[string]int{key: version}, Put: map[string]string{key: value}}}
}

func deleteOf(key string) *write {
	return writeOf(requests.Request{Verb: requests.Delete, Key: key})
}

func txnOf(t testbed.Txn) *write {
	return &write{request: testbed.Transact(t).About(topicOf(t)), effect: t}
}

// topicOf returns the shard of t's keys, or "" if they are in several.
func topicOf(t testbed.Txn) (name string) {
	for _, key := range t.Keys() {
		if name != "" && name != firstCharacter(key) {
			return ""
		}
		name = firstCharacter(key)
	}
	return name
}

// openSession opens a session at g.
func (m *model) openSession(g *testbed.Group) *session {
	s := &session{alias: fmt.Sprint("s", len(m.sessions)+1)}
	q := testbed.OpenSession()
	q.Text = "open session " + s.alias
	a := m.Expect(g, q, http.StatusCreated, http.StatusOK)
	s.name, s.opening = a.Session, a.Line
	for _, other := range m.sessions {
		if other.name == s.name {
			m.Fail("The sessions %s and %s have both got the name %s. A session is valid at every group, so no two groups may hand out the same name.", other.alias, s.alias, testbed.Shown(s.name))
		}
	}
	m.sessions = append(m.sessions, s)
	return s
}

// openSessionAnywhere opens a session at some group, and keeps that out of the narrative.
func (m *model) openSessionAnywhere() *session {
	s := m.openSession(pick(m.Rand, m.groups))
	m.Omit(s.opening)
	return s
}

// next makes w the session's next write.
func (s *session) next(w *write) *write {
	s.writes = append(s.writes, w)
	w.session, w.number = s, len(s.writes)
	w.request = w.request.Numbered(s.name, s.alias, w.number)
	return w
}

// put writes a new value at the group that serves the key.
func (m *model) put(key string) { m.send(m.shardOf(key).owner, putOf(key, m.newValue())) }

// send sends a write to g, for the first time or again.
func (m *model) send(g *testbed.Group, w *write) {
	if g.Nodes > 1 && len(w.effect.If) == 0 && w.needs == "" { // an election may leave its outcome unknown
		w.request = w.request.Harmless()
	}
	a := m.Ask(g, w.request)
	switch {
	case a.Status == http.StatusGone:
		m.Fail("%s answered “%s” with 410. A session is valid at every group, whichever of them has opened it.", g.Name, w.request.Text)
	case w.first != nil:
		m.judgeCopy(g, w, a)
	case m.judgeRefusal(g, w.request, a, w.effect):
		if w.session == nil {
			m.Omit(a.Line)
		}
	default:
		w.first = &a
		m.judgeOutcome(g, w, a)
	}
}

// judgeCopy judges the answer to a write that has been answered before.
func (m *model) judgeCopy(g *testbed.Group, w *write, a testbed.Answer) {
	repeats := a.Status == w.first.Status && (!a.OK() || a.Version == w.first.Version)
	refuses := a.Status == wrongGroup && m.elsewhere(g, w.effect.Keys()...) != nil ||
		a.Status == locked && m.lockAgainst(g, w.effect) != nil
	isStraggler := w.number < len(w.session.writes)
	switch {
	case repeats, refuses, isStraggler && a.Status == http.StatusConflict:
	case isStraggler:
		m.Fail("%s answered a delayed duplicate of “%s” with %s. The first answer was %s. A duplicate must get that answer or 409, and change nothing.", g.Name, w.request.Text, a, w.first)
	default:
		m.Fail("%s answered a retry of “%s” with %s, but the first answer was %s. A retry must get the first answer, and change nothing.", g.Name, w.request.Text, a, w.first)
	}
}

// judgeOutcome judges the first answer of a group that serves all keys of w.
func (m *model) judgeOutcome(g *testbed.Group, w *write, a testbed.Answer) {
	want, why := http.StatusOK, "it must succeed"
	if !m.conditionsHold(w.effect) {
		want, why = http.StatusPreconditionFailed, "its condition does not hold, so the answer must be 412"
	}
	isAbsent := w.needs != "" && m.shardOf(w.needs).items[w.needs].Version == 0
	if isAbsent && (want == http.StatusOK || a.Status == http.StatusNotFound) { // with a condition, 412 is right too
		want, why = http.StatusNotFound, "there is no such key, so the answer must be 404"
	}
	switch {
	case want == http.StatusOK && a.OK():
		m.noteWritten(g, w.effect, a.Version)
	case a.Status != want:
		m.Fail("%s answered “%s” with %s, but %s.", g.Name, w.request.Text, a, why)
	}
}

func (m *model) conditionsHold(t testbed.Txn) bool {
	for key, version := range t.If {
		if m.shardOf(key).items[key].Version != version {
			return false
		}
	}
	return true
}

// noteWritten notes a write that g has acknowledged.
func (m *model) noteWritten(g *testbed.Group, effect testbed.Txn, version int) {
	effect.If = nil
	for _, key := range effect.Keys() {
		sh := m.shardOf(key)
		if version <= sh.highest[key] && m.task >= CounterTask {
			m.Fail("%s gave %s version %d, but that key has already had version %d. A key's versions must only increase, or an old If-Match may hold again.", g.Name, key, version, sh.highest[key])
		}
		sh.highest[key] = version
		delete(sh.items, key)
		if value, isPut := effect.Put[key]; isPut {
			sh.items[key] = testbed.Item{Key: key, Value: []byte(value), Version: version}
		}
	}
}

// advanceCounter has g hand out n versions, to a key that no script looks at.
func (m *model) advanceCounter(g *testbed.Group, n int) {
	key := m.fillerKey(g)
	for range n {
		m.Omit(m.Expect(g, testbed.Put(key, "x").Harmless(), http.StatusOK).Line)
	}
	m.Note(g.Name, "gets %d writes of another shard", n)
}
