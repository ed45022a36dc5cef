package guard_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/05-replication/node"
)

func TestARestoredNodeDoesNotHelpAReplacedLeaderToCommit(t *testing.T) {
	w := started(t, 3, 2)
	n1, n2, n3 := w.Members[0], w.Members[1], w.Members[2]
	let(w)
	backup := n2.Disk.Copy()
	w.Cuts = [][2]node.ID{{1, 0}, {0, 1}}
	w.Turn(n3, w.Promote(n3))
	let(w)

	w.Stop(n3, script.Kept)
	startOn(t, w, n2, backup)
	w.Cuts = nil
	committed := n1.CommitIndex
	w.Turn(n1, script.Fill(1, 1)...)
	let(w)
	require.Equal(t, n1.Log.Last(), n2.Log.Last(), "n2 follows n1")
	require.Equal(t, committed, n1.CommitIndex)
	require.True(t, n2.Restored())
}
