package testbed

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/requests"
	"zeyrho/harness/rig/curl"
)

// fakeLab is a Lab with one group, whose nodes are handlers.
type fakeLab struct {
	processes *fakeProcesses
	clock     atomic.Int64
	slack     time.Duration
	cutsPower bool
}

func (l *fakeLab) Start(...Spec) []Processes { return []Processes{l.processes} }
func (l *fakeLab) Now() int64                { return l.clock.Add(1) }
func (l *fakeLab) Slack() time.Duration      { return l.slack }
func (l *fakeLab) FailPowerFromNowOn()       { l.cutsPower = true }
func (l *fakeLab) Requests() *curl.Log       { return nil }
func (l *fakeLab) RecordUntested(string)     {}
func (l *fakeLab) RecordPairs(int, []string) {}
func (l *fakeLab) CutsPower() bool           { return l.cutsPower }

type fakeProcesses struct {
	Processes // nil: the tests need no other methods
	servers   []*httptest.Server
	requests  atomic.Int64 // apart from those that open a session
	acts      []string
	diskUse   func() int64
}

func (c *fakeProcesses) Addr(node int) string { return c.servers[node-1].Listener.Addr().String() }
func (c *fakeProcesses) Kill(node int)        { c.acts = append(c.acts, fmt.Sprint("kill ", node)) }
func (c *fakeProcesses) Start(nodes ...int)   { c.acts = append(c.acts, fmt.Sprint("start ", nodes)) }
func (c *fakeProcesses) DiskUse(int) int64    { return c.diskUse() }

// startFake returns a script with the group a. Every node opens sessions, so the first is taken for the leader.
func startFake(t *testing.T, nodes ...http.HandlerFunc) (*Script, *Group, *fakeLab) {
	c := new(fakeProcesses)
	for _, node := range nodes {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/sessions" {
				answering(http.StatusCreated, `{"session":"S"}`)(w, r)
				return
			}
			c.requests.Add(1)
			node(w, r)
		}))
		t.Cleanup(server.Close)
		c.servers = append(c.servers, server)
	}
	lab := &fakeLab{processes: c}
	s := New(t.Context(), lab, 1)
	t.Cleanup(s.Close)
	return s, s.Start(Spec{Name: "a", Nodes: len(nodes)})[0], lab
}

func answering(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		io.WriteString(w, body)
	}
}

func texts(narrative []Line) (all []string) {
	for _, l := range narrative {
		all = append(all, l.Text)
	}
	return all
}

func TestAnswersAreRead(t *testing.T) {
	call := RawCall("mover", "Step", "{}")
	for _, c := range []struct {
		request    Request
		status     int
		body, want string
		ok         bool
	}{
		{Get("k"), 200, "421", `"421"`, true},
		{Get("k"), 421, "", "421", false},
		{Put("k", "v"), 204, "", "204", true},
		{List("k"), 200, `{"items":[{"key":"k","value":"dg==","version":3}]}`, `[k = "v" at version 3]`, true},
		{List("k"), 200, "k", `HTTP 200 with the body "k", which is not a list`, false},
		{Transact(Txn{}), 200, `{"version":7}`, "200, version 7", true},
		{Transact(Txn{}), 200, "7", `HTTP 200 with the body "7", which is not a JSON object`, false},
		{call, 200, `{"Status":200,"Value":[1]}`, "200", true},
		{call, 200, `{"Status":409}`, "409", false},
		{call, 404, "", "HTTP 404", false},
		{call, 200, "{}", `HTTP 200 with the body "{}", which is not of the form {"Status":200}`, false},
	} {
		s, g, _ := startFake(t, answering(c.status, c.body))
		a := s.Ask(g, c.request)
		assert.Equal(t, c.want, a.String())
		assert.Equal(t, c.ok, a.OK(), c.want)
		assert.Equal(t, []string{c.request.Text + " ⇒ " + c.want}, texts(s.Narrative()))
		assert.Nil(t, s.Failure(), "a script decides what is wrong")
	}
}

func TestRequestsFollowTheProtocol(t *testing.T) {
	s, g, _ := startFake(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		w.Header().Set("ETag", `"9"`)
		fmt.Fprintf(w, "%s %s|%s|%s|%s|%s", r.Method, r.RequestURI, r.Header.Get("If-Match"), r.Header.Get("If-None-Match"), r.Header.Get("Idempotency-Key"), body)
	})
	for want, q := range map[string]Request{
		"GET /kv/%C3%BC%2F%3F||||": Get("ü/?"),
		"PUT /kv/k||*||v":          PutIf("k", "v", 0),
		`DELETE /kv/k|"3"||S/2|`:   From(requests.Request{Verb: requests.Delete, Condition: requests.IfVersion, InSession: true, Key: "k", Version: 3, Session: "S", Number: 2}),
	} {
		a := s.Ask(g, q)
		assert.Equal(t, want, a.Body)
		assert.Equal(t, 9, a.Version)
	}
}

func TestAskFindsTheLeaderAndRemembersIt(t *testing.T) {
	s, g, lab := startFake(t, answering(503, ""), answering(503, ""), answering(204, ""))
	assert.True(t, s.Ask(g, Put("k", "1")).OK())
	assert.True(t, s.Ask(g, Put("k", "2")).OK())
	assert.Equal(t, 3, g.Leader())
	assert.EqualValues(t, 4, lab.processes.requests.Load())
	assert.Len(t, s.Narrative(), 2)
}

func TestOnlyAHarmlessRequestIsRepeatedAfterAnUnknownOutcome(t *testing.T) {
	hangUp := func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }
	for _, first := range []http.HandlerFunc{answering(500, ""), hangUp} {
		s, g, _ := startFake(t, first, answering(204, ""))
		assert.True(t, s.Ask(g, Put("k", "v").Numbered("S", "s1", 1)).OK())
		assert.Nil(t, s.Failure())

		s, g, lab := startFake(t, first, answering(204, ""))
		s.Ask(g, Put("k", "v"))
		require.NotNil(t, s.Failure())
		assert.True(t, s.Failure().Unstaged, "an election may have come between")
		assert.EqualValues(t, 1, lab.processes.requests.Load())
	}
}

func TestAGroupWithoutALeaderFailsLate(t *testing.T) {
	s, g, lab := startFake(t, answering(503, ""))
	s.Kill(g, 1)
	lab.slack = 30*time.Millisecond - s.Limit()
	s.Ask(g, Get("k"))
	require.NotNil(t, s.Failure())
	assert.Contains(t, s.Failure().Saw, "No node of a gave a definite answer to “get k”")
	assert.Positive(t, s.Failure().Waited)
	assert.Zero(t, lab.processes.requests.Load(), "a node that is down is not asked")
}

func TestTheFirstFailureSticks(t *testing.T) {
	s, g, lab := startFake(t, answering(404, ""))
	s.Expect(g, Get("k"), 404)
	s.Expect(g, Get("k"), 200, 421)
	s.Expect(g, Get("later"), 200)
	s.Restart(g)
	s.Fail("later")
	s.NewNarrative()

	assert.Equal(t, "a answered “get k” with 404. The answer must be 200 or 421.", s.Failure().Saw)
	assert.Equal(t, []string{"get k ⇒ 404", "get k ⇒ 404"}, texts(s.Narrative()))
	assert.EqualValues(t, 2, lab.processes.requests.Load())
	assert.Empty(t, lab.processes.acts)
	assert.False(t, s.Within(time.Hour, func() bool { return true }))
}

func TestAHintBelongsToItsProbe(t *testing.T) {
	s, _, _ := startFake(t, nil)
	s.Suspect("hint", func() {})
	s.Fail("afterwards")
	assert.Empty(t, s.Failure().Hint)

	s, _, _ = startFake(t, nil)
	s.Suspect("hint", func() { s.Fail("meanwhile") })
	assert.Equal(t, "hint", s.Failure().Hint)

	s, _, _ = startFake(t, nil)
	s.Suspect("hint", func() { s.FailLate(time.Second, "no answer") })
	assert.Regexp(t, "^The run does not show the cause.* hint$", s.Failure().Hint)
}

func TestANarrativeHoldsOnlyWhatMatters(t *testing.T) {
	s, g, _ := startFake(t, answering(404, ""))
	s.Ask(g, Get("told before"))
	s.NewNarrative()
	s.Omit(s.Ask(g, Get("tom")).Line)
	s.Ask(g, Delete("tom"))
	s.Ask(g, Get("ann"))
	s.Ask(g, Get("x").About("t"))
	s.Note("a", "a fault")
	s.Tell(Line{Text: "began first", At: 1})
	s.FailAbout("tom", "wrong")
	assert.Equal(t, []string{"began first", "delete tom ⇒ 404", "get x ⇒ 404", "a fault"}, texts(s.Narrative()))
}

func TestATrialFailsByItself(t *testing.T) {
	s, g, _ := startFake(t, answering(404, ""))
	assert.Nil(t, s.Try(func(s *Script) { s.Expect(g, Get("right"), 404) }))
	failure := s.Try(func(s *Script) { s.Expect(g, Get("wrong"), 200) })
	require.NotNil(t, failure)
	assert.False(t, s.Over())
	assert.Empty(t, s.Narrative())

	s.Adopt(failure)
	assert.True(t, s.Over())
	assert.Equal(t, []string{"get wrong ⇒ 404"}, texts(s.Narrative()))
}

func TestKillsAndStartsAreTold(t *testing.T) {
	s, g, lab := startFake(t, nil, nil)
	s.Kill(g, 2)
	assert.Empty(t, g.Addr(2))
	s.Revive(g, 2)
	assert.NotEmpty(t, g.Addr(2))
	lab.cutsPower = true
	s.Restart(g)

	assert.Equal(t, []string{"kill 2", "start [2]", "kill 1", "kill 2", "start [1 2]"}, lab.processes.acts)
	assert.Equal(t, []string{"kill -9", "started", "the power fails", "started"}, texts(s.Narrative()))
	assert.Equal(t, "a.n2", s.Narrative()[0].To)
	assert.True(t, slices.ContainsFunc(s.Narrative(), func(l Line) bool { return l.To == "a" }))
}

func TestASnapshotIsForcedUntilTheFilesShrink(t *testing.T) {
	s, g, lab := startFake(t, answering(204, ""))
	lab.processes.diskUse = func() int64 { return lab.processes.requests.Load() % 20 }
	s.ForceSnapshot(g, "k")
	assert.Equal(t, []string{"takes a snapshot, after 24 writes of another key"}, texts(s.Narrative()))
}

func TestLinesThatKeepRepeatingAreFolded(t *testing.T) {
	for narrative, want := range map[string]string{
		"abba":       "a|b|b|a",
		"xaaaaay":    "x|a|a, and so on for 3 more lines|y",
		"ababababay": "a|b|a|b, and so on for 5 more lines|y",
	} {
		var lines []Line
		for _, letter := range narrative {
			lines = append(lines, Line{Text: string(letter)})
		}
		assert.Equal(t, want, strings.Join(texts(foldRepeats(lines)), "|"))
	}
}
