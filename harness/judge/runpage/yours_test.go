package runpage_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/feature"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/browsertest"
)

func TestAReadersPageOpensAtTheBrokenRule(t *testing.T) {
	const markup = "</script><b id=injected>1.23456s</b>"
	var now time.Duration
	rec := history.NewRecorderBy(history.Header{Scenario: "split", Column: feature.YourNodes, World: "real"}, func() int64 {
		now += time.Millisecond
		return int64(now)
	})
	w := raftwatch.NewWatch(rec, 3)
	rec.Event(history.Event{Kind: history.HeldUp, Node: "a program", Text: "did not run"})
	rec.Event(history.Event{Kind: history.Print, Node: "n2", Text: markup})
	for _, candidate := range []int{1, 3} {
		call := w.RecordSent(candidate, 2, raftwatch.Message{Kind: raftwatch.RequestVote, Term: 4})
		call.RecordDelivery()
		call.RecordReply(raftwatch.Reply{Term: 4, Success: true})
		call.RecordReplyArrived()
	}
	h := rec.History()
	lost := check.Finding{Checker: "durability", Verdict: check.Violation, Reason: "a write was lost"}

	b := browsertest.Start(t, 1280, 800)
	show(t, b, &h, []check.Finding{lost, check.Witness(raftwatch.Checker)(&h)}, "")
	assert.Regexp(t, `(?s)n2 votes for n3.*a write was lost`, b.Text("#findings"))
	assert.Regexp(t, `(?s)n2 → n3 vote granted, term 4.*broke the rule`, b.Text("#detail"))
	assert.Contains(t, b.Text("#prints"), markup)
	assert.Contains(t, b.Text("#narrative"), "follower in term 4")
	assert.NotRegexp(t, `epoch|synced|measured|a program`, b.Value(`drawn.join()`)+b.Text("#legend")+b.Text("#narrative"))
}

func TestASecondVoteIsShownWithTheFirstAndTheKill(t *testing.T) {
	var now time.Duration
	rec := history.NewRecorderBy(history.Header{Scenario: "forgotten-vote", Column: feature.YourNodes, World: "real"}, func() int64 {
		now += 10 * time.Millisecond
		return int64(now)
	})
	w := raftwatch.NewWatch(rec, 3)
	grant := func(kind raftwatch.Kind, candidate int) {
		call := w.RecordSent(candidate, 3, raftwatch.Message{Kind: kind, Term: 4})
		call.RecordDelivery()
		call.RecordReply(raftwatch.Reply{Term: 4, Success: true})
		call.RecordReplyArrived()
	}
	grant(raftwatch.PreVote, 1)
	grant(raftwatch.RequestVote, 1)
	rec.Event(history.Event{Kind: history.Exit, Node: "n3", Text: "is killed"})
	for range 200 {
		rec.Event(history.Event{Kind: history.Message, Node: "n1", To: "n3", Text: "heartbeat, term 4"})
	}
	rec.Event(history.Event{Kind: history.Start, Node: "n3", Text: "is started"})
	grant(raftwatch.RequestVote, 2)
	h := rec.History()

	b := browsertest.Start(t, 1280, 800)
	show(t, b, &h, []check.Finding{check.Witness(raftwatch.Checker)(&h)}, "")
	b.Value(`drawn.length = 0`)
	b.Click("#failure")
	b.Await(`drawn.length`)
	drawn := "|" + b.Value(`[...new Set(drawn)].join("|")`) + "|"
	for _, label := range []string{"|earlier: vote granted, term 4|", "|is killed|", "|✗ vote granted, term 4|", "repeats of lost messages"} {
		assert.Contains(t, drawn, label)
	}
	assert.Equal(t, "true", b.Value(`drawn.filter(s => s.startsWith("heartbeat")).length === drawn.filter(s => s.startsWith("earlier")).length`),
		"the lost heartbeats share one label")
	assert.Equal(t, "✗ a rule of Raft: violation", b.Text("#findings h2"))
	assert.NotContains(t, drawn+b.Text("#findings, #narrative"), raftwatch.Checker)
}
