package judge

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/raft/raftrules"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/history"
)

func TestAnEarlierTestNamesOnlyWhatTheRunHasUsed(t *testing.T) {
	failure := history.Event{Kind: history.Broken, At: 10}
	fault, restart := history.Event{Kind: history.Fault, At: 1}, history.Event{Kind: cause.Restart, At: 2}
	snapshot := history.Event{Kind: cause.SnapshotAtStart, Node: "n2", Text: "wal", At: 2}
	lateSnapshot := history.Event{Kind: cause.SnapshotAtStart, Node: "n2", Text: "wal", At: 11}
	sent := history.Event{Kind: history.Message, Node: "n1", To: "n3", Code: string(raftwatch.InstallSnapshot)}
	leads := func(node, term string) history.Event {
		return history.Event{Kind: history.Leads, Node: node, Term: term}
	}
	for name, c := range map[string]struct {
		level, step int
		events      []history.Event
		want        string
	}{
		"nothing new":                    {4, 6, nil, `^$`},
		"the stage's own test":           {6, 6, []history.Event{snapshot}, `^$`},
		"a start from a snapshot":        {4, 6, []history.Event{snapshot}, `stage 04.*stage 06 adds: n2 was restarted from the snapshot in "wal"`},
		"the same, after the failure":    {4, 6, []history.Event{lateSnapshot}, `^$`},
		"a snapshot that was sent":       {5, 6, []history.Event{sent}, `n1 sent n3 a snapshot`},
		"an entry that waits":            {1, 5, []history.Event{{Kind: cause.LateUnknown, At: 20}}, `stage 05 adds: .* to be committed`},
		"the same, once there are terms": {1, 7, []history.Event{{Kind: cause.LateUnknown, At: 20}}, `stage 07 adds: .* carries currentTerm`},
		"a restart at stage 05":          {4, 5, []history.Event{fault, restart}, `applied exactly once`},
		"a restart at stage 06":          {4, 6, []history.Event{fault, restart}, `^$`},
		"the newest stage first":         {5, 7, []history.Event{snapshot, leads("n1", "1"), leads("n3", "4")}, `stage 07 adds: after n1 had led, n3 won .* term 4.*stage 06 adds`},
	} {
		o := options{step: c.step, outputDir: t.TempDir()}
		h := history.History{Events: append(c.events, failure)}
		assert.Regexp(t, c.want, o.suspect(placedTest{level: c.level}, check.Finding{}, h).String(), name)
	}
}

func TestATransactionIsSuspectedOnlyIfItWroteABlamedKey(t *testing.T) {
	h := history.History{Ops: []history.Op{
		{ID: 0, Kind: history.Txn, Writes: []history.Item{{Key: "a"}}}, {ID: 1, Kind: history.Get, Key: "a"}, {ID: 2, Kind: history.Get, Key: "b"},
	}}
	assert.True(t, involvesTxn(check.Finding{Ops: []int{1}}, h))
	assert.False(t, involvesTxn(check.Finding{Ops: []int{2}}, h))
}

func TestGreenBeforeIsSaidOnlyOfTheSameStoreSeedAndRule(t *testing.T) {
	before := options{step: 5, seed: 1, command: []string{"./store"}, outputDir: t.TempDir()}
	rules := placedTest{Test: stages.RulesUpTo(5, 0), level: 5}
	require.NoError(t, before.rememberGreen(rules))
	say := func(o options, line string) string {
		o.step = 7
		broken := history.Event{Kind: raftrules.Name, Code: string(raftrules.Broken), Text: line}
		return o.suspect(rules, check.Finding{}, history.History{Events: []history.Event{broken}}).String()
	}
	assert.Contains(t, say(before, "✗ 05.3 a rule"), "passed when you judged this store as stage 05")
	assert.Empty(t, say(before, "✗ 06.2 a rule that was not asked then"))

	otherStore, otherSeed := before, before
	otherStore.command, otherSeed.seed = []string{"./other"}, 2
	assert.Empty(t, say(otherStore, "✗ 05.3 a rule"))
	assert.Empty(t, say(otherSeed, "✗ 05.3 a rule"))
}

func TestAnEarlierTestThatWasGreenDoesNotTakeTheLead(t *testing.T) {
	t.Parallel()
	current, earlier := scripted("current", "✗"), scripted("earlier", "✓✗")
	current.level, current.urgency, earlier.level, earlier.urgency = 4, newest, 3, older
	j, out := newJudgeRun(t)
	j.step, j.foundationWait = 3, time.Hour
	_, err := j.runTests(t.Context(), []placedTest{earlier})
	require.NoError(t, err)

	j.step = 4
	_, err = j.runTests(t.Context(), []placedTest{current, earlier})
	require.NoError(t, err)
	assert.Contains(t, out.String(), "✗ current")
	assert.NotContains(t, out.String(), "✗ earlier")
}

func TestASnapshotWithoutSessionsIsNotBlamedOnStage04(t *testing.T) {
	skipUnlessFull(t, "seconds")
	t.Parallel()
	store := buildStageWithSlip(t, "06", "session.go", `Seq    int`, "Seq    int `json:\"-\"`")
	requireVerdict(t, cmdline.ExitViolation, `stage 06 adds: your store was restarted from the snapshot in "wal"`, "-stage", "6", "-scenario", "lost-reply-and-kill", "--", store)
}

func TestAStoreThatAnswersUnknownAfterFiveSecondsDoesNotHang(t *testing.T) {
	skipUnlessFull(t, "ten seconds")
	t.Parallel()
	store := buildStageWithSlip(t, "05", "replication.go", `index <= n.log.Last\(\).Index; index\+\+`, "index < n.log.Last().Index; index++")
	said := unwrapped(requireStatus(t, cmdline.ExitViolation, "-stage", "5", "-scenario", "hello", "--", store))
	assert.Regexp(t, `s: 500 Internal Server Error.* very last entry.* stage 05 adds`, said)
	assert.NotRegexp(t, `hangs|\.go:\d`, said)
}
