package judge

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/judge/raft/raftrules"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
)

func TestTheHintForLostDataFollowsTheFiles(t *testing.T) {
	put := history.Op{Kind: history.Put, Outcome: history.OK, Status: history.Done, Return: 2}
	usual := guide.Unproven(hintUnwritten)
	hintAfter := func(events ...history.Event) string {
		return withFileHint(usual, check.Finding{Checker: "durability"}, history.History{Ops: []history.Op{put}, Events: events})
	}
	overwritten := history.Event{Kind: cause.Overwritten, Text: "wal"}
	assert.Regexp(t, `^After a restart.*"wal".*O_APPEND`, hintAfter(overwritten))
	assert.Equal(t, usual, hintAfter(overwritten, history.Event{Kind: history.Note, Code: cause.LostWrites}))
	assert.Contains(t, hintAfter(history.Event{Kind: cause.FilesAtStart, At: 3, Text: cause.NoData}), "no data in any file")
	assert.Equal(t, usual, hintAfter(history.Event{Kind: cause.FilesAtStart, At: 1, Text: cause.NoData}, history.Event{Kind: cause.FilesAtStart, At: 3, Text: "wal"}))
}

func TestTheHintForALoneNodeFollowsTheFiles(t *testing.T) {
	hintAt := func(step int, file string, age float64) string {
		return (&options{step: step}).hintForUnavailable(history.History{Events: []history.Event{{Kind: cause.FilesAtEnd, Text: file, Value: age}}})
	}
	assert.Regexp(t, "same clock.*own vote", hintAt(7, cause.NoData, 0))
	assert.Regexp(t, "wrote to no file.*same clock", hintAt(7, "wal", 5))
	assert.Regexp(t, `"vote".*own vote is a quorum.$`, hintAt(7, "vote", 0.2))
	assert.NotContains(t, hintAt(5, cause.NoData, 0), "timer")
}

func TestAStalledClusterGetsATally(t *testing.T) {
	request := func(to, term string) history.Event {
		return history.Event{Kind: history.Message, Node: "n1", To: to, Code: string(raftwatch.RequestVote), Term: term}
	}
	refusal := history.Event{Kind: history.Message, Node: "n2", To: "n1", Code: raftwatch.Denied}
	notFound := history.Event{Kind: history.Message, Node: "n3", To: "n1", Code: raftwatch.Failed, Text: "HTTP 404"}
	fault := history.Event{Kind: history.Fault}
	h := history.History{Events: []history.Event{
		request("n2", "8"), fault, refusal, request("n2", "9"), request("n3", "9"), refusal, notFound, request("n2", "10"), {Kind: history.Overdue}, fault,
	}}
	assert.Equal(t, []string{
		"  n1 → n2  vote requests in terms 9 to 10: 2 sent ⇒ 0 yes, 1 no",
		"  n1 → n3  vote requests in term 9: 1 sent ⇒ 0 yes, 0 no",
	}, tallyMessages(check.Finding{Checker: "overdue"}, h)[1:])
	assert.Empty(t, tallyMessages(check.Finding{Checker: "durability"}, h))

	h.Events = h.Events[:2]
	assert.Contains(t, tallyMessages(check.Finding{Checker: "overdue"}, h)[0], "no Raft request")
}

func TestATracebackFromAClientsCommandComesWithoutMessages(t *testing.T) {
	verdictAfter := func(function string) string {
		events := []history.Event{{Kind: history.Message, Node: "n1", To: "n2", Code: string(raftwatch.RequestVote), Text: "vote?"}}
		for _, line := range []string{"Traceback (most recent call last):", `  File "node.py", line 7, in ` + function, "KeyError: 3"} {
			events = append(events, history.Event{Kind: history.Print, Node: "n1", Text: line})
		}
		crash := check.Finding{Checker: cause.CrashChecker, Verdict: check.Violation, Reason: "n1 ended"}
		return (&options{outputDir: t.TempDir()}).explainVerdict(placedTest{}, crash, rig.Outcome{History: history.History{Events: events}}, "")
	}
	assert.Contains(t, verdictAfter("append_entries"), "last relevant messages")
	assert.NotContains(t, verdictAfter("execute"), "last relevant messages")
	assert.Contains(t, verdictAfter("execute"), "KeyError: 3")
}

func TestARefusalBetweenNodesIsQuotedWhateverWentWrong(t *testing.T) {
	for body, want := range map[string]string{
		"LastIncluded has the wrong type\n":      "HTTP 400 “LastIncluded has the wrong type”",
		"<html><p>Message: a &lt; b.</p></html>": "HTTP 400 “a < b.”",
		"\x1b[2J":                                `HTTP 400 “\x1b[2J”`,
		"":                                       "HTTP 400",
	} {
		refusal := history.Event{Kind: history.Message, Node: "n3", To: "n1", Code: raftwatch.Failed, Text: raftwatch.DescribeHTTPError(400, []byte(body))}
		out := rig.Outcome{History: history.History{Events: []history.Event{refusal, refusal}}}
		said := indent((&options{outputDir: t.TempDir()}).describeViolation(placedTest{}, check.Finding{Checker: "durability"}, out)...)
		assert.Contains(t, said, "n3 answered 2 messages with "+want+"\n")
	}
}

func TestASyncIsSaidToBeCutShortOnlyIfARequestWasOpen(t *testing.T) {
	hintIfAnsweredAt := func(at int64) string {
		return hintByLoss(check.Finding{}, history.History{
			Header: history.Header{Column: feature.YourServer},
			Ops:    []history.Op{{Kind: history.Put, Outcome: history.OK, Call: 1, Return: at}},
			Events: []history.Event{{Kind: history.Fault, At: 3}, {Kind: history.Note, Code: cause.LostWrites, At: 5}},
		})
	}
	assert.Regexp(t, `had answered every request.*flush`, hintIfAnsweredAt(2))
	assert.NotContains(t, hintIfAnsweredAt(2), "when it starts")
	assert.Regexp(t, `flush.*may have failed during the call`, hintIfAnsweredAt(4))
}

func TestTheHintForALate500FollowsTheMessages(t *testing.T) {
	hintAfter := func(code string) string {
		message := history.Event{Kind: history.Message, Code: code}
		return hintForLateUnknown(history.History{Header: history.Header{Column: feature.YourNodes}, Events: []history.Event{message}})
	}
	assert.Contains(t, hintAfter(raftwatch.Heartbeat), "no message carried an entry")
	assert.Contains(t, hintAfter(string(raftwatch.AppendEntries)), "raise matchIndex")
	assert.Contains(t, hintAfter(raftwatch.Failed), "Start with the errors")
	assert.Contains(t, hintForLateUnknown(history.History{}), "no peers")
}

func TestAnExcusedRuleIsNoPlainPass(t *testing.T) {
	v := decided("rules", nil, history.Event{Kind: raftrules.Name, Code: string(raftrules.Skipped)}, history.Event{Kind: cause.Excused})
	j := &judgeRun{options: &options{step: 7}}
	assert.Contains(t, unwrapped(j.ruleLines(v.placedTest, v, "")), "To get a verdict")
	assert.Contains(t, j.summary(verdictList{v}), "may hide a bug")
	assert.Contains(t, v.remarks(), "may hide a bug")
}
