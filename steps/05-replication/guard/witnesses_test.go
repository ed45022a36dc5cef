package guard_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
)

func TestAWipedNodeDoesNotHelpAReplacedLeader(t *testing.T) {
	for nodes, moves := range map[int]string{
		3: "kill n1, promote longest, kill n3, wipe n2, restart n2",
		5: "kill n1, kill n2, promote longest, kill n5, wipe n3, wipe n4, restart n2, restart n3, restart n4",
	} {
		w := started(t, nodes, 0)
		typeAll(t, w, moves+", restart n1, write n1 put seat Bob, pass 2s")
		n1, wiped := w.Members[0], w.Members[nodes-2]
		require.True(t, n1.Leads, "it has not heard of its successor")
		require.Zero(t, n1.CommitIndex)
		require.Zero(t, n1.Replication.FollowedAt())
		require.True(t, wiped.Torn)
		require.Contains(t, n1.Guard.Alarm(), "may have forgotten that this leader was replaced")
	}
}

func TestAWipedNodeDoesNotLeadItsOldTermAgain(t *testing.T) {
	w := started(t, 3, 0)
	typeAll(t, w, "kill n1, promote longest, kill n3, wipe n2, restart n2, restart n1, kill n1, restart n1")
	n1, n2 := w.Members[0], w.Members[1]
	require.ErrorContains(t, n2.Node.Promote(), "has an empty log")

	w.Turn(n1, n1.Replication.StepDown)
	require.ErrorContains(t, w.Do(script.Line{Words: []string{"promote", "longest"}}), "only 1 of 3 nodes answered with an intact log")
}

func TestANewDiskCountsOnceItHasWitnesses(t *testing.T) {
	for _, witness := range []string{"restart n3", "wipe n3, restart n3"} {
		w := started(t, 3, 0)
		n1, n2 := w.Members[0], w.Members[1]
		typeAll(t, w, "kill n3, wipe n2, restart n2, write n1 put seat Alice")
		require.Equal(t, 1, n1.Replication.Pending())

		typeAll(t, w, witness)
		w.Pass(time.Second)
		w.Settle()
		require.Zero(t, n1.Replication.Pending())
		require.False(t, n2.Torn)
		require.Empty(t, n1.Guard.Alarm())
	}
}
