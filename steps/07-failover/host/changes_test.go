package host_test

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/labtest"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/05-replication/guard"
	host05 "zeyrho/steps/05-replication/host"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/07-failover/election"
	"zeyrho/steps/07-failover/host"
	"zeyrho/steps/07-failover/store"
	"zeyrho/steps/support/program"
)

// loggedNode is a running n1 whose clock stands still. It is the slog.Handler of its own log.
type loggedNode struct {
	slog.Handler
	t      *testing.T
	host   *host05.Host
	opened program.Opened
	clock  handClock

	mu    sync.Mutex
	lines []string
	asked election.RequestVote // the latest that n1 has sent
	sent  guard.AppendHeader   // likewise
}

func startLogged(t *testing.T, args string) *loggedNode {
	n := &loggedNode{Handler: slog.DiscardHandler, t: t}
	step := (&host.Options{OpenStore: store.Open}).Step("test", "", 0)
	open := step.Open
	step.Open = func(h *host05.Host) error {
		n.host = h
		n.clock.Env = h.World.Env
		h.World.Env = &n.clock
		h.Log = slog.New(n)
		h.OnSend(n.noteRequest)
		return open(h)
	}

	var err error
	n.opened, err = labtest.Open(t, step.Program("test"), args)
	require.NoError(t, err)
	return n
}

func (n *loggedNode) Enabled(_ context.Context, level slog.Level) bool { return level < slog.LevelWarn }

func (n *loggedNode) Handle(_ context.Context, r slog.Record) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.lines = append(n.lines, r.Message)
	return nil
}

func (n *loggedNode) noteRequest(m node.Message) {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch body := m.Body.(type) {
	case election.RequestVote:
		n.asked = body
	case replication.AppendEntries:
		n.sent = m.Header.(guard.AppendHeader)
	}
}

// news returns what the node has logged since the last call.
func (n *loggedNode) news() string {
	for range 3 { // a turn logs after it has answered, and may leave work for the next
		labtest.Status(n.t, n.opened)
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	text := strings.Join(n.lines, "\n")
	n.lines = nil
	return text
}

// after lets time pass, and returns the news.
func (n *loggedNode) after(d time.Duration) string {
	n.clock.passed.Add(int64(d))
	return n.news()
}

// hears delivers a message from n2, and returns the news.
func (n *loggedNode) hears(body any) string {
	m := node.Message{From: 2, To: 1, Body: body}
	if a, isAck := body.(ack); isAck {
		m.Body, m.Header = a.body, a.header
	}
	require.True(n.t, n.host.Loop.Tell(m, 0))
	return n.news()
}

const diskOfN2 = 22

// yes returns n2's vote for the latest request.
func (n *loggedNode) yes() election.RequestVoteReply {
	n.mu.Lock()
	defer n.mu.Unlock()
	return election.RequestVoteReply{Request: n.asked, Term: n.asked.Term, VoteGranted: true, Disk: diskOfN2}
}

type ack struct {
	body   replication.AppendEntriesReply
	header guard.ReplyHeader
}

// ack returns n2's acknowledgement of the whole log.
func (n *loggedNode) ack() (a ack) {
	require.NoError(n.t, n.host.Do(n.t.Context(), func() error {
		r := n.host.Node
		a.body = replication.AppendEntriesReply{Term: r.Term, Success: true, At: r.Log.Last(), Sent: r.Now}
		a.header = guard.ReplyHeader{Disk: diskOfN2, ClusterID: r.Log.ClusterID}
		return nil
	}))

	n.mu.Lock()
	defer n.mu.Unlock()
	a.header.Echo = n.sent.Process
	return a
}

func TestANodeLogsEachChangeOfRoleTermAndMembersOnce(t *testing.T) {
	n := startLogged(t, "-new -queue-wait 1h -peers 2="+labtest.FreeAddress(t))
	require.Equal(t, "n1: is leader in term 1.n1\nn1: voters n1; n2 is catching up to become a voter", n.news())
	require.Equal(t, "n1: voters n1, n2", n.hears(n.ack()))
	require.Empty(t, n.hears(n.ack()))

	const preVote = "n1 → n2: would you vote for me in term 2? My log ends with 4@1.n1"
	require.Equal(t, "n1: steps down", n.after(time.Second))
	require.Equal(t, "n1: timed out, and asks for pre-votes for term 2\n"+preVote, n.after(2*time.Second))
	require.Equal(t, preVote, n.after(2*time.Second))

	require.Equal(t, "n1: is a candidate in term 2\nn1 → n2: vote for me in term 2; my log ends with 4@1.n1", n.hears(n.yes()))
	require.Equal(t, "n1: is leader in term 2.n1", n.hears(n.yes()))

	later := n.ack()
	later.body.Term = later.body.Term.Next(2)
	require.Equal(t, "n1: is a follower in term 3.n2", n.hears(later))
}

func TestANodeLogsItsSnapshots(t *testing.T) {
	n := startLogged(t, "-new -queue-wait 1h -snapshot-every 1000")
	n.news()

	_, err := n.opened.Store.Do(t.Context(), kv.Put("k", make([]byte, 2000)))
	require.NoError(t, err)

	var news string
	labtest.Await(t, "there is news", func() bool {
		news = n.news()
		return news != ""
	})
	require.Regexp(t, `^n1: took a snapshot up to 3@1.n1 \(\d+ bytes\)$`, news)
	require.Empty(t, n.news())
}
