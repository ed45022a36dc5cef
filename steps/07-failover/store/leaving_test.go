package store_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/script/cluster07"
)

// These tests are about the rule in internal/eligible/leaving.go.

// forBothFailovers runs test on four voters, once with elections and once with a control plane, which is n5.
func forBothFailovers(t *testing.T, test func(*testing.T, *script.World)) {
	for name, cluster := range map[string]string{"election": "cluster nodes=4", "plane": "cluster nodes=4 mode=leases"} {
		t.Run(name, func(t *testing.T) { test(t, begin(t, cluster)) })
	}
}

func begin(t *testing.T, cluster string) *script.World {
	w := cluster07.Begin(script.Line{Words: strings.Fields(cluster)})
	play(t, w, cluster, "put seat Alice", "settle")
	return w
}

// halfRemove lets n1 remove n4 and die. Only n4 has that entry, so n2 and n3 cannot lead.
func halfRemove(t *testing.T, w *script.World) (n4 *script.Member) {
	play(t, w, "remove n1 n4", "deliver n1 n4", "drop n1 n2 all", "drop n1 n3 all", "kill n1")
	return w.Members[3]
}

// leadWhileLeaving goes on until n4 leads. None of its entries has arrived yet.
func leadWhileLeaving(t *testing.T, w *script.World) (n4 *script.Member) {
	n4 = halfRemove(t, w)
	play(t, w, "wait until n4 sends n2 AppendEntries")
	require.True(t, n4.Leads)
	return n4
}

func TestALeavingLeaderCommitsItsRemovalAndMakesWay(t *testing.T) {
	forBothFailovers(t, func(t *testing.T, w *script.World) {
		n4 := leadWhileLeaving(t, w)
		noop := n4.Log.Last()
		play(t, w, "stabilize", "pass 1ms")
		require.Equal(t, noop.Index, n4.CommitIndex)
		require.False(t, n4.Leads)

		play(t, w, "wait 3s", "settle")
		require.Contains(t, w.Members[1:3], w.Leader())
		require.Equal(t, "Alice", string(w.Leader().Machine.Get("seat").Value))
	})
}

func TestALeavingLeaderDoesNotCountItsOwnDisk(t *testing.T) {
	forBothFailovers(t, func(t *testing.T, w *script.World) {
		n4 := leadWhileLeaving(t, w)
		committed := n4.CommitIndex
		play(t, w, "drop n4 n2 all", "cut n4 n2", "settle")
		require.Equal(t, n4.Log.Last(), w.Members[2].Log.Last())
		require.Equal(t, committed, n4.CommitIndex, "n3 is one voter of three")
	})
}

func TestALeavingLeaderAcceptsNeitherWritesNorChanges(t *testing.T) {
	forBothFailovers(t, func(t *testing.T, w *script.World) {
		n4 := leadWhileLeaving(t, w)
		noop := n4.Log.Last()
		play(t, w, "write n4 put seat Bob", "remove n4 n1")
		require.Equal(t, noop, n4.Log.Last())
		require.Equal(t, 2, strings.Count(w.Text.String(), "did not happen: not the leader"), w.Text.String())
	})
}

func TestALeavingNodeDoesNotCountItsOwnVote(t *testing.T) {
	forBothFailovers(t, func(t *testing.T, w *script.World) {
		n4 := halfRemove(t, w)
		play(t, w, "kill n2", "wait 5s")
		require.Equal(t, "1.n1", n4.Term.String(), "n3 is one voter of three")

		play(t, w, "start n2", "wait until n4 sends n2 AppendEntries")
		require.True(t, n4.Leads)
	})
}

func TestALeavingNodeDoesNotLeadUnlessItIsNeeded(t *testing.T) {
	forBothFailovers(t, func(t *testing.T, w *script.World) {
		play(t, w, "remove n1 n2", "deliver n1 n2", "deliver n1 n3", "deliver n1 n4", "kill n1")
		require.Equal(t, w.Members[1].Log.Last(), w.Members[2].Log.Last(), "between equal logs, the plane prefers n2")

		w.Text.Reset()
		play(t, w, "cut n3 n4", "wait 3s", "heal", "wait 3s", "settle") // for a while, no other node can be elected
		require.Contains(t, w.Members[2:4], w.Leader())
		require.NotContains(t, w.Text.String(), "n2 → n3: would you vote")
		require.NotContains(t, w.Text.String(), "n2: leads")
	})
}

// n4 is needed for a moment. Then the others commit its removal without it, and never speak to it again.
func TestARemovedNodeStopsAskingForVotes(t *testing.T) {
	const asks = "n4 → n2: would you vote"
	w := begin(t, "cluster nodes=4")
	n4 := halfRemove(t, w)
	play(t, w, "wait until n4 sends n2 RequestVote")
	require.Contains(t, w.Text.String(), asks)

	play(t, w, "drop n4 n2 all", "drop n4 n3 all", "cut n4 n1", "cut n4 n2", "cut n4 n3", "start n1", "wait 5s", "settle")
	leader := w.Leader()
	require.NotNil(t, leader)
	require.Greater(t, leader.CommitIndex, n4.Log.Last().Index, "the removal is committed")

	play(t, w, "heal", "wait 10s")
	w.Text.Reset()
	play(t, w, "wait 10s")
	require.Less(t, n4.CommitIndex, n4.Log.Last().Index, "n4 has not heard of that")
	require.NotContains(t, w.Text.String(), asks)
}
