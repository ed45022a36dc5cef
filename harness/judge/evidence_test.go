package judge

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/judge/grade"
	"zeyrho/harness/judge/program/syncprobe"
	"zeyrho/harness/judge/raft/raftrules"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/slow"
)

// decided returns the verdict on a run of the test name in which no checker objected.
func decided(name string, ops []history.Op, events ...history.Event) verdict {
	out := rig.Outcome{Findings: []check.Finding{{Verdict: check.Pass}}, History: history.History{Ops: ops, Events: events}}
	return decideVerdict(placedTest{Name: name, level: 1}, out)
}

func TestAGreenLineNeedsEvidence(t *testing.T) {
	kill := history.Event{Kind: history.Fault, At: 5}
	kept := history.Op{Kind: history.Put, Return: 1, Outcome: history.OK, Status: history.Done}
	refused := history.Op{Kind: history.Put, Return: 1, Outcome: history.Fail}
	read := history.Op{Kind: history.Get, Return: 9, Outcome: history.OK}
	unanswered := history.Op{Kind: history.Get, Return: 9, Outcome: history.Unknown}

	assert.Equal(t, grade.Pass, decided("kill", []history.Op{kept, read}, kill).result)
	assert.Equal(t, grade.Inconclusive, decided("kill", []history.Op{refused, read}, kill).result)
	assert.Equal(t, grade.Inconclusive, decided("kill", []history.Op{kept, unanswered}, kill).result)
}

func TestAStoreThatStarvesTheJudgeIsToldSo(t *testing.T) {
	load := history.Event{Kind: history.HeldUp, Code: cause.OwnLoad, Text: "used 97% of this machine's CPU time"}
	after := func(found check.Verdict, events ...history.Event) verdict {
		findings := []check.Finding{{Checker: "liveness", Verdict: found, Reason: "it was late"}}
		return decideVerdict(placedTest{}, rig.Outcome{Findings: findings, History: history.History{Events: events}})
	}

	v := after(check.Inconclusive, load)
	assert.Equal(t, grade.Inconclusive, v.result)
	assert.Regexp(t, "^Your store is starving the judge .* 97% .* a busy loop.* it was late", v.finding.Reason)
	assert.NotContains(t, after(check.Inconclusive).finding.Reason, "Your store", "the machine was busy with other work")
	assert.Equal(t, grade.Fail, after(check.Violation, load).result)
}

func TestASkippedTestHidesNoCrash(t *testing.T) {
	out := rig.Outcome{
		Findings: []check.Finding{{Checker: "crash", Verdict: check.Violation}},
		History:  history.History{Events: []history.Event{{Kind: stages.Absent}}},
	}
	assert.Equal(t, grade.Fail, decideVerdict(placedTest{}, out).result)
}

func TestTheSummaryAndTheSheetSayWhatWasNotAsked(t *testing.T) {
	skipped := history.Event{Kind: raftrules.Name, Code: string(raftrules.Skipped)}
	all := verdictList{
		decided("hello", nil),
		decided("on-the-disk", nil, history.Event{Kind: stages.Absent, Node: string(syncprobe.Blind)}),
		decided("rules", nil, skipped, skipped, history.Event{Kind: raftrules.Name, Code: string(raftrules.Kept)}),
		decided("forgotten-vote", nil, history.Event{Kind: cause.Untested, Text: "no vote was seen"}),
		decided("five-nodes", nil, history.Event{Kind: stages.Absent}),
	}
	c := &judgeRun{options: &options{step: 8}}
	assert.Equal(t, "Your store passed the tests of stages 01 to 08.", c.summary(all[:1]))
	assert.Equal(t, "Your store passed the tests of stages 01 to 08, as far as they could be run. "+
		"Not tested: on-the-disk, 2 rules (ONLY=rules lists them), five-nodes. Only partly tested: forgotten-vote.", c.summary(all))
	assert.Equal(t, cmdline.ExitOK, all.status())

	why := c.scoreSheet(all).Why
	for _, words := range []string{"on-the-disk", "Not tested: 2 rules", "✓ forgotten-vote: Only partly tested: no vote was seen.", "five-nodes"} {
		assert.Contains(t, why, words)
	}
}

func TestAVoteThatCannotBeStagedIsCalledUntested(t *testing.T) {
	if !slow.Full() {
		t.Skip("takes ten seconds: FULL=1")
	}
	requireVerdict(t, cmdline.ExitOK, "skipped the term of the first", "-stage", "7", "-scenario", "forgotten-vote", "--", storeProgram(t, "every-start-skips-terms"))
	requireVerdict(t, cmdline.ExitOK, "begins a new term as soon as it starts", "-stage", "7", "-scenario", "forgotten-vote", "--", storeProgram(t, "every-restart-begins-an-election"))
}

func TestAReplyThatNobodyAwaitsIsTestedOnlyInPart(t *testing.T) {
	if !slow.Full() {
		t.Skip("takes ten seconds: FULL=1")
	}
	requireVerdict(t, cmdline.ExitOK, "Only partly tested: your leader had stopped waiting", append([]string{"-scenario", "old-reply"}, onChallenge(t, "reads", "waits-briefly-for-a-reply")...)...)
}

func TestTeethAdmitThatAMomentNeverCame(t *testing.T) {
	skipUnlessFull(t, "seconds for each test")
	for _, c := range []struct{ store, level, test, untested string }{
		{"a-no-op-hides-figure-8", "-stage=7", "figure-8", "the entry of an earlier term was never overwritten"},
		{"a-no-op-hides-any-change", "-part=members", "two-at-once", "your leader did not refuse the change"},
		{"a-no-op-hides-any-change", "-part=members", "one-at-a-time", "your leader did not take one change and refuse the next"},
		{"cuts-its-log-late", "-part=members", "undone-after-snapshot", "snapshot during the change"},
	} {
		t.Run(c.test, func(t *testing.T) {
			said := unwrapped(requireStatus(t, cmdline.ExitOK, c.level, "-scenario", c.test, "--", storeProgram(t, c.store)))
			assert.Regexp(t, "Only partly tested: .*"+c.untested, said)
		})
	}
}

// Seed 2 draws no restart, which would also empty the leader's memory.
func TestTeethFindALeaderThatKeepsItsLogInMemory(t *testing.T) {
	skipUnlessFull(t, "half a minute")
	requireVerdict(t, cmdline.ExitViolation, "for a quorum", "-stage", "8", "-scenario", "long-gone", "-seed", "2", "--", storeProgram(t, "keeps-its-log-in-memory"))
}
