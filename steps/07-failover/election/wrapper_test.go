package election_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/05-replication/guard"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/07-failover/election"
)

// These tests check what the wrapper adds to Raft. Package raft tests the election itself.

const timeout = 500 * time.Millisecond

// do carries out lines of a conversation.
func (w *cluster) do(t *testing.T, lines ...string) {
	t.Helper()
	for _, line := range lines {
		require.NoError(t, w.Do(script.Line{Words: strings.Fields(line)}))
	}
}

// firstToAsk lets at most d pass, and returns the first node that asks for a vote or a pre-vote, or 0.
func (w *cluster) firstToAsk(d time.Duration) node.ID {
	asks := func(m node.Message) bool { _, ok := m.Body.(election.RequestVote); return ok }
	for end := w.Now + d; w.Now < end; w.Stabilize() {
		w.Pass(10 * time.Millisecond)
		if i := slices.IndexFunc(w.InFlight, asks); i >= 0 {
			return w.InFlight[i].From
		}
	}
	return 0
}

// hear lets n3 hear from the leader of a term.
func (w *cluster) hear(term node.Term) {
	log := w.Nodes[3].Log
	w.Arrive(node.Message{From: term.Leader(), To: 3, Body: replication.AppendEntries{Term: term, Prev: log.Last()}, Header: guard.AppendHeader{ClusterID: log.ClusterID}})
}

// n2 asks n3 for its vote in term 2, two seconds after their leader has died.
func TestWhichRequestsReachRaft(t *testing.T) {
	type request = election.RequestVote
	first := node.NewTerm(1, 1)
	for _, c := range []struct {
		name               string
		change             func(*cluster, *request)
		granted            bool
		replyTerm, newTerm uint64
	}{
		{"an ordinary request", func(*cluster, *request) {}, true, 2, 2},
		{"a pre-vote", func(_ *cluster, q *request) { q.PreVote = true }, true, 1, 1},
		{"a pre-vote for the voter's term", func(_ *cluster, q *request) { q.PreVote, q.Term = true, 1 }, false, 1, 1},
		{"a pre-vote for a shorter log", func(_ *cluster, q *request) { q.PreVote = true; q.LastLog.Index-- }, false, 1, 1},
		{"another cluster, which must not learn the term", func(_ *cluster, q *request) { q.ClusterID = "another" }, false, 0, 1},
		{"the voter hears a leader", func(w *cluster, _ *request) { w.hear(first) }, false, 1, 1},
		{"the voter has just started", func(w *cluster, _ *request) { w.do(t, "crash n3", "restart n3") }, false, 1, 1},
		{"the candidate has already led the term", func(w *cluster, _ *request) {
			w.hear(node.NewTerm(2, 2))
			w.Now += timeout + time.Millisecond
		}, false, 2, 2},
		{"the leader hands over", func(w *cluster, q *request) { w.hear(first); q.Transfer = first }, true, 2, 2},
		{"a later leader hands over", func(w *cluster, q *request) { w.hear(first); q.Term, q.Transfer = 3, first.Next(1) }, true, 3, 3},
		{"a handover to a shorter log", func(w *cluster, q *request) { w.hear(first); q.Transfer = first; q.LastLog.Index-- }, false, 2, 2},
		{"a replaced leader hands over", func(w *cluster, q *request) { w.hear(first.Next(1)); q.Term, q.Transfer = 3, first }, false, 2, 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := started(t, 3)
			w.Stop(w.Members[0], script.Kept)
			w.Now += 2 * time.Second
			n2 := w.Nodes[2]
			q := request{Term: 2, CandidateID: 2, LastLog: n2.Log.Last(), Disk: n2.Disk, ClusterID: n2.Log.ClusterID}
			c.change(w, &q)

			w.InFlight = nil
			w.Arrive(node.Message{From: 2, To: 3, Body: q})
			reply := w.InFlight[0].Body.(election.RequestVoteReply)
			require.Equal(t, c.granted, reply.VoteGranted)
			require.Equal(t, c.replyTerm, reply.Term)
			require.Equal(t, c.newTerm, w.Nodes[3].Term.Number())
		})
	}
}

func TestABadLinkUnseatsNobody(t *testing.T) {
	w := started(t, 3)
	n1 := w.Members[0]
	term := n1.Term
	w.Cuts = [][2]node.ID{{1, 3}, {3, 1}}
	w.let(6 * timeout)
	w.Cuts = nil
	w.let(timeout)
	require.True(t, n1.Leads)
	require.Equal(t, term, n1.Term)
}

func TestALeaderWithoutAQuorumStepsDown(t *testing.T) {
	w := started(t, 5)
	w.do(t, "crash n3", "crash n4", "crash n5")
	w.let(3 * timeout)
	require.False(t, w.Members[0].Leads)
}

func TestALearnerDoesNotAsk(t *testing.T) {
	w := started(t, 3)
	w.Turn(w.Members[0], func() { require.NoError(t, w.Nodes[1].Members.Change(catchup.Change{ID: 3, Peer: "host3:1"})) })
	w.let(timeout)
	w.do(t, "crash n1", "crash n2")
	require.Zero(t, w.firstToAsk(6*timeout))
}

func TestAnOperatorCanAskForAHandover(t *testing.T) {
	w := started(t, 3)
	n2 := w.Members[1]
	w.Turn(n2, w.Promote(n2))
	w.let(timeout / 2)
	require.True(t, n2.Leads)
}

func TestANodeThatRetiresDoesNotAsk(t *testing.T) {
	w := started(t, 3)
	w.Turn(w.Members[1], func() { w.Nodes[2].Election().Retire(func() {}) })
	w.do(t, "crash n1", "crash n3")
	require.Zero(t, w.firstToAsk(6*timeout))
}

func TestANodeWithAFullDiskLetsTheOthersGoFirst(t *testing.T) {
	for full, first := range map[node.ID]node.ID{2: 3, 3: 2} {
		w := started(t, 3)
		w.Members[full-1].Disk.Fill(true)
		w.let(timeout)
		w.do(t, "crash n1")
		require.Equal(t, first, w.firstToAsk(10*timeout))
	}
}

func TestATornLogMakesNoQuorum(t *testing.T) {
	w := started(t, 3)
	w.Turn(w.Members[0], script.Fill(1, 1)...)
	w.Settle()
	w.do(t, "crash n1", "rot n3", "restart n3")
	w.let(30 * timeout)
	require.Nil(t, w.Leader())

	w.do(t, "restart n1")
	w.let(20 * timeout)
	require.NotNil(t, w.Leader())
}

func TestTornLogsWillDoIfThereAreNoOthers(t *testing.T) {
	for _, third := range []string{"rot n3", "wipe n3"} {
		w := started(t, 3)
		w.Turn(w.Members[0], script.Fill(1, 1)...)
		w.Settle()
		w.do(t, "crash n1", "rot n2", third, "restart n1", "restart n2", "restart n3")
		w.let(20 * timeout)
		require.NotNil(t, w.Leader(), third)
	}
}
