package judge

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/judge/raft/raftrules"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/history"
)

func TestTheLastLinesCountTheBugs(t *testing.T) {
	red := history.Event{Kind: raftrules.Name, Code: string(raftrules.Broken)}
	v := verdict{finding: check.Finding{Checker: raftrules.Name}}
	v.History.Events = []history.Event{red, red, red, {Kind: cause.BugSummary, Text: "It forgets."}, {Kind: cause.BugSummary, Text: "It lies."}}
	assert.Equal(t, []string{"Your Raft breaks 3 rules. It looks like 2 bugs:", "  1. It forgets.", "  2. It lies."}, v.describeBugs()[:3])

	v = verdict{finding: check.Finding{Checker: raftwatch.Checker, Verdict: check.Violation, Reason: "n1 votes twice. A node has one vote"}}
	v.Name = "split"
	assert.Equal(t, []string{"The judge found a bug in your Raft, in the test split, and stopped there:", "  n1 votes twice."}, v.describeBugs())
}

func TestAGreenRaftIsToldOnlyWhatWasShown(t *testing.T) {
	kept := history.Event{Kind: raftrules.Name, Code: string(raftrules.Kept)}
	all := verdictList{
		decided("rules", nil, kept, kept), decided("leader-dies", nil), decided("split", nil),
		decided("on-the-disks", nil, history.Event{Kind: cause.Untested, Text: "the power was not cut"}),
	}
	assert.Equal(t, "No bug was found in your Raft, in 4 tests. It followed 2 rules while the judge played the other nodes. "+
		"As a cluster, it lost no acknowledged write through crashes and network partitions. Only partly tested: on-the-disks.", anyRaftSummary(all))
}

func TestEachOrdealIsATestForAnyRaft(t *testing.T) {
	tests := (&options{anyRaft: true}).allTests(0)
	for _, o := range ordeals {
		assert.True(t, slices.ContainsFunc(tests, func(test placedTest) bool { return test.Name == o.test }), o.test)
	}
}

func TestTheLastLinesSayWhatANodeDidAfterThePowerFailed(t *testing.T) {
	v := verdict{finding: check.Finding{Cause: cause.CrashPoint, Reason: "the power failed. Your node did not start\npanic"}}
	assert.Regexp(t, `Your node did not start\.$`, v.findingInBrief())
}
