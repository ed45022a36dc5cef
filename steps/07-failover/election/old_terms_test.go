package election_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/07-failover/election"
)

// Earlier releases let a node vote for 2.n2 and then for 2.n3, and a control plane's terms may share a
// number too. So stored logs can have two leaders' entries in one term.

var termOfN2, termOfN3 = node.NewTerm(2, 2), node.NewTerm(2, 3)

// twoLeadersInTerm2 returns a stopped cluster with these logs, and its last acknowledged write:
//
//	n1, n3   … 2.n2 2.n2 2.n3 2.n3
//	n2       … 2.n2 2.n2 2.n2 2.n2 2.n2
func twoLeadersInTerm2(t *testing.T) (w *cluster, acknowledged node.Position) {
	w = started(t, 3)
	n1, n2, n3 := w.Members[0], w.Members[1], w.Members[2]
	leadAndWrite := func(m *script.Member, term node.Term) {
		w.Turn(m, func() { m.Replication.BecomeLeader(term, nil) })
		w.Stabilize()
		w.Turn(m, script.Fill(1, 1)...)
		w.Stabilize()
		require.Equal(t, m.Log.Last().Index, m.CommitIndex)
	}

	leadAndWrite(n2, termOfN2)
	w.Cuts = [][2]node.ID{{2, 0}, {0, 2}}
	w.Turn(n2, script.Fill(3, 1)...)
	leadAndWrite(n3, termOfN3)

	acknowledged = n1.Log.Last()
	require.Equal(t, termOfN2, n1.Log.At(acknowledged.Index-2).Term)
	require.Equal(t, termOfN3, acknowledged.Term)
	require.Greater(t, n2.Log.Last().Index, acknowledged.Index)

	w.do(t, "crash n1", "crash n2", "crash n3")
	w.Cuts, w.InFlight = nil, nil
	return w, acknowledged
}

func TestLogsWithTwoLeadersInOneTermElectTheLaterOne(t *testing.T) {
	for _, pair := range [][2]node.ID{{1, 2}, {2, 1}, {2, 3}, {3, 2}, {1, 3}} {
		t.Run(fmt.Sprintf("%v asks first, with %v", pair[0], pair[1]), func(t *testing.T) {
			w, acknowledged := twoLeadersInTerm2(t)
			first, second := w.Members[pair[0]-1], w.Members[pair[1]-1]
			require.NoError(t, w.Start(first, false))
			require.NoError(t, w.Start(second, false))
			w.do(t, "timeout "+first.ID.String())
			w.let(5 * time.Second)

			leader := w.Leader()
			require.NotNil(t, leader)
			require.NotEqual(t, node.ID(2), leader.ID, "its log is the longest, but ends in the earlier term")
			require.Greater(t, leader.Term.Number(), uint64(2))

			require.NoError(t, w.Start(w.Members[5-pair[0]-pair[1]], false))
			w.let(2 * time.Second)
			for _, m := range w.Members {
				require.True(t, m.Log.Has(acknowledged), m.ID)
				require.Equal(t, leader.Log.Last(), m.Log.Last(), m.ID)
			}
		})
	}
}

// n2's epoch file says 2.n2. If n2 voted for n3 in term 2, that vote would not fence 2.n2.
func TestAStoredTermHasNoVoteLeft(t *testing.T) {
	w, acknowledged := twoLeadersInTerm2(t)
	w.do(t, "restart n2")
	w.Now += time.Second
	n2 := w.Nodes[2]
	require.Equal(t, termOfN2, n2.Term)
	require.Equal(t, node.ID(2), n2.VotedFor)

	w.InFlight = nil
	w.Arrive(node.Message{From: 3, To: 2, Body: election.RequestVote{Term: 2, CandidateID: 3, LastLog: acknowledged, ClusterID: n2.Log.ClusterID}})
	require.False(t, w.InFlight[0].Body.(election.RequestVoteReply).VoteGranted)
}
