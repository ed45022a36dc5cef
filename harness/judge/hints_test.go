package judge

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

// testNamed returns the test of that name, as the stages or the challenges ask it.
func testNamed(t *testing.T, name string) stages.Test {
	t.Helper()
	levels, _ := stages.UpTo(stages.Last)
	for _, level := range append(levels, stages.Challenges()...) {
		for _, s := range level.Tests {
			if s.Name == name {
				return s
			}
		}
	}
	require.FailNow(t, "there is no such test", name)
	return stages.Test{}
}

func TestAHintNeedsEvidence(t *testing.T) {
	crash := func(words string) check.Finding {
		return check.Finding{Checker: "crash", Cause: cause.NotRestarted, Reason: "its last output:\n" + words}
	}
	for _, c := range []struct {
		test    string
		finding check.Finding
		want    string
	}{
		{"kill", crash("TypeError: fetch failed"), hintBrokenConnection},
		{"kill", crash("mkdir lock: file exists"), hintAlreadyExists},
		{"kill", crash("unexpected end of JSON input"), hintUnparsableFile},
		{"kill", crash("connection refused\nTraceback:\n  p[3]\nKeyError: 3"), ""},
		{"contention", crash("fatal error: concurrent map writes"), hintRace},
		{"contention", crash("out of memory"), ""},
		{"lost-reply", check.Finding{Checker: "linearizability", Ops: []int{2}}, guide.Unproven(testNamed(t, "lost-reply").Hints.ByChecker["linearizability"])},
		{"lost-reply", check.Finding{Checker: "linearizability", Ops: []int{1}}, ""},
		{"cheap-reads", check.Finding{Checker: "challenge"}, guide.Unproven(testNamed(t, "cheap-reads").Hints.Challenge)},
		{"cheap-reads", check.Finding{Checker: "challenge", Cause: cause.Unserved}, ""},
		{"cheap-reads", check.Finding{Checker: "overdue"}, ""},
	} {
		h := history.History{Ops: []history.Op{{ID: 1, Return: 1}, {ID: 2, Call: 6, Return: 9}}, Events: []history.Event{{Kind: history.Fault, At: 5}}}
		assert.Equal(t, c.want, new(options).genericHint(testNamed(t, c.test), c.finding, rig.Outcome{History: h}), "%s: %+v", c.test, c.finding)
	}
}

func TestARaceIsNamedAlthoughAWrongAnswerCameBeforeItsCrash(t *testing.T) {
	var h history.History
	for _, line := range []string{"fatal error: concurrent map iteration and map write", "", "goroutine 7 [running]:", "main.(*Store).list()", "\t/mine/store.go:27"} {
		h.Events = append(h.Events, history.Event{Kind: history.Print, Node: "n1", Text: line})
	}
	f := check.Finding{Checker: "scan", Verdict: check.Violation}
	assert.Equal(t, hintRace, new(options).genericHint(testNamed(t, "contention"), f, rig.Outcome{History: h}))
}

func TestATestGetsItsOwnHints(t *testing.T) {
	for _, c := range []struct{ test, checker, want string }{
		{"contention", "scan", "one atomic step"},
		{"one-map", "counter", "Three nodes must act as one"},
		{"leader-burns", "quorum", "must not wait for every follower"},
		{"leader-burns", "durability", "must keep it once. " + hintStaleCandidate},
		{"long-gone", "bounds", "A follower that is down"},
		{"long-gone", "linearizability", "must send its snapshot"},
		{"figure-8", "linearizability", hintMessagesUnread + " An entry of an earlier term"},
		{"split", "linearizability", "split brain"},
		{"leader-paused", "linearizability", "split brain"},
		{"split", "durability", hintQuorum + " " + hintStaleCandidate},
		{"leader-dies", "linearizability", ""},
		{"first-read", "linearizability", "one of its own term"},
	} {
		s := testNamed(t, c.test)
		f := check.Finding{Checker: c.checker, Verdict: check.Violation, Ops: []int{1}}
		h := history.History{
			Header: history.Header{Column: s.Column()},
			Ops:    []history.Op{{ID: 1, Kind: history.Get, Call: 6, Return: 9}},
			Events: []history.Event{{Kind: history.Fault, At: 5}},
		}
		s.Name = "any other name"
		got := new(options).genericHint(s, f, rig.Outcome{Findings: []check.Finding{f}, History: h})
		assert.Contains(t, got, c.want, "%s, %s", c.test, c.checker)
		assert.Regexp(t, "^$|does not show the cause", got, "this history holds no evidence")
		assert.Equal(t, c.want == "", got == "", "%s, %s: %s", c.test, c.checker, got)
	}
}

func TestAHintSpeaksOfARestartOnlyIfOneLayBetweenTheAnswers(t *testing.T) {
	hintWithStartsAt := func(test, checker string, instants ...int64) string {
		h := history.History{
			Ops:    []history.Op{{ID: 1, Call: 10, Return: 11}, {ID: 2, Call: 20, Return: 21}},
			Events: []history.Event{{Kind: history.Fault, At: 2}},
		}
		for _, at := range instants {
			h.Events = append(h.Events, history.Event{Kind: history.Sample, Text: cases.StartSample, At: at})
		}
		f := check.Finding{Checker: checker, Verdict: check.Violation, Ops: []int{2, 1}}
		return new(options).genericHint(testNamed(t, test), f, rig.Outcome{History: h})
	}
	assert.Contains(t, hintWithStartsAt("kill", "versions", 0, 15), "the highest ever handed out")
	assert.Regexp(t, "restarted between.*order of the log", hintWithStartsAt("kill", "linearizability", 0, 15))
	assert.Equal(t, checkerHints["versions"], hintWithStartsAt("lost-reply", "versions", 0))
	assert.Equal(t, checkerHints["versions"], hintWithStartsAt("kill", "versions", 0, 5, 25))
	assert.Empty(t, hintWithStartsAt("kill-restart", "linearizability", 0, 5, 25))
}

func TestAConflictIsExplainedOnlyIfItIsBlamed(t *testing.T) {
	out := rig.Outcome{History: history.History{Ops: []history.Op{{ID: 1, Status: history.Done}, {ID: 2, Status: history.Conflict}}}}
	assert.Equal(t, "versions: why", findingSentence(check.Finding{Checker: "versions", Reason: "why", Ops: []int{1}}, out))
	assert.Contains(t, findingSentence(check.Finding{Checker: "versions", Reason: "why", Ops: []int{2}}, out), "412")
}

func TestAConsequenceQuotesNothing(t *testing.T) {
	for _, introduction := range []string{guide.LastWords, guide.LastAnswers} {
		f := check.Finding{Checker: "crash", Verdict: check.Violation, Reason: "n1 ended" + introduction + "\nquoted"}
		assert.Equal(t, []string{"In the same run, n1 ended"}, describeConsequence(rig.Outcome{Findings: []check.Finding{f}}))
	}
}

func TestATransactionsValueIsNotCalledMangled(t *testing.T) {
	h := history.History{Ops: []history.Op{{Kind: history.Txn, Writes: []history.Item{{Key: "k", Value: "old"}}}}}
	assert.False(t, readUnwrittenValue(history.Op{Kind: history.Get, Status: history.Done, Value: "old"}, h))
	assert.True(t, readUnwrittenValue(history.Op{Kind: history.Get, Status: history.Done, Value: "ol?"}, h))
}

func TestAVersionIsSaidToChangeInARestartOnlyIfOneLayBetween(t *testing.T) {
	hintWithRestartAt := func(checker string, at int64) string {
		put := history.Op{ID: 1, Kind: history.Put, Key: "k", Value: "v", Version: 1, Call: 10, Return: 11, Outcome: history.OK, Status: history.Done}
		read := put
		read.ID, read.Kind, read.Version, read.Call, read.Return = 2, history.Get, 2, 20, 21
		h := history.History{Ops: []history.Op{put, read}, Events: []history.Event{
			{Kind: history.Sample, Text: cases.StartSample},
			{Kind: history.Sample, Text: cases.StartSample, At: at},
		}}
		h.Events = append(h.Events, history.Event{Kind: history.Fault, At: 2})
		f := check.Finding{Checker: checker, Verdict: check.Violation, Ops: []int{2}}
		return new(options).genericHint(testNamed(t, "kill"), f, rig.Outcome{History: h})
	}
	for _, checker := range []string{"durability", "linearizability"} {
		assert.Contains(t, hintWithRestartAt(checker, 15), "After the restart")
		assert.NotContains(t, hintWithRestartAt(checker, 5), "After the restart")
		assert.NotContains(t, hintWithRestartAt(checker, 25), "After the restart")
	}
}
