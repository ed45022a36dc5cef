package rafttrace_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/judge/raft/rafttrace"
	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/rig/history"
)

// fakeCluster is three nodes whose messages a test makes up, on a clock of its own.
type fakeCluster struct {
	*raftwatch.Watch
	rec *history.Recorder
	now time.Duration
}

// elected returns a cluster in which n1 has won term 1 and sent 50 heartbeats to each follower.
func elected() *fakeCluster {
	c := new(fakeCluster)
	c.rec = history.NewRecorderBy(history.Header{}, func() int64 { return int64(c.now) })
	c.Watch = raftwatch.NewWatch(c.rec, 3)
	c.exchange(1, 2, raftwatch.Message{Kind: raftwatch.RequestVote, Term: 1})
	for range 50 {
		c.exchange(1, 2, heartbeat)
		c.exchange(1, 3, heartbeat)
	}
	return c
}

var heartbeat = raftwatch.Message{Kind: raftwatch.AppendEntries, Term: 1}

func (c *fakeCluster) send(from, to int, m raftwatch.Message) *raftwatch.Call {
	c.now += 10 * time.Millisecond
	return c.RecordSent(from, to, m)
}

func answer(call *raftwatch.Call, r raftwatch.Reply) *raftwatch.Call {
	call.RecordDelivery()
	call.RecordReply(r)
	return call
}

func (c *fakeCluster) exchange(from, to int, m raftwatch.Message) {
	answer(c.send(from, to, m), raftwatch.Reply{Term: m.Term, Success: true}).RecordReplyArrived()
}

func (c *fakeCluster) lines(o rafttrace.Options) string {
	return "\n" + strings.Join(rafttrace.Lines(c.rec.History(), o), "\n")
}

func TestATraceEndsWithTheMessageThatBrokeARule(t *testing.T) {
	c := elected()
	c.now = 2 * time.Second
	c.exchange(3, 2, raftwatch.Message{Kind: raftwatch.RequestVote, Term: 1})
	c.exchange(1, 2, heartbeat)
	assert.Equal(t, `
   0.010 s  n1 → n2  vote for me, my log ends at 0, term 1  ⇒ granted
   0.020 s  n1       leads term 1
   1.000 s  n1 → n2  heartbeat after 0, commit 0, term 1  ⇒ ack  (×50)
✗  2.010 s  n3 → n2  vote for me, my log ends at 0, term 1  ⇒ granted`, c.lines(rafttrace.Options{}))
}

func TestRepliesFindTheirMessagesAndFaultsComeBetween(t *testing.T) {
	c := elected()
	overtaken := c.send(1, 2, raftwatch.Message{Kind: raftwatch.AppendEntries, Term: 1, Entries: []raftwatch.Position{{Index: 1, Term: 1}}})
	c.exchange(1, 2, heartbeat)
	c.now += time.Millisecond
	answer(overtaken, raftwatch.Reply{Term: 2})
	c.now += time.Millisecond
	c.rec.Event(history.Event{Kind: history.Fault, Node: "n1", To: "n3", Text: "cut"})
	c.now += time.Microsecond
	c.rec.Event(history.Event{Kind: history.Fault, Node: "n3", To: "n1", Text: "cut"})
	c.send(1, 3, heartbeat)
	c.send(1, 2, heartbeat)
	c.now += time.Millisecond
	c.rec.Event(history.Event{Kind: history.Print, Node: "n2", Text: "hm"})

	assert.Equal(t, `
   0.010 s  n1 → n2  vote for me, my log ends at 0, term 1  ⇒ granted
   0.020 s  n1       leads term 1
   1.010 s  n1 → n3  heartbeat after 0, commit 0, term 1  ⇒ ack  (×50)
   1.020 s  n1 → n2  append 1@1 after 0, commit 0, term 1  ⇒ refuse, term 2 (lost)
   1.030 s  n1 → n2  heartbeat after 0, commit 0, term 1  ⇒ ack  (×51)
   1.032 s  network  ⚡ cut: n1 ⇄ n3
   1.042 s  n1 → n3  heartbeat after 0, commit 0, term 1  ⇒ lost
   1.052 s  n1 → n2  heartbeat after 0, commit 0, term 1  ⇒ no reply`, c.lines(rafttrace.Options{}))
	assert.Contains(t, c.lines(rafttrace.Options{ShowPrints: true}), "n2       prints: hm")
	assert.NotContains(t, c.lines(rafttrace.Options{Until: int64(time.Second)}), "append")
}

func TestATraceIsShort(t *testing.T) {
	c := elected()
	for range 30 {
		c.rec.Event(history.Event{Kind: history.Fault, Node: "n3", Text: "pause"})
		c.exchange(1, 2, heartbeat)
	}
	assert.Len(t, rafttrace.Lines(c.rec.History(), rafttrace.Options{}), 12)
	assert.Nil(t, rafttrace.Lines(history.History{Events: []history.Event{{Kind: history.Start, Node: "n1"}}}, rafttrace.Options{}))
}
