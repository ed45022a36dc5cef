package replication_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// startOn restarts m on a disk, with the module that its host would add.
func startOn(t *testing.T, w *script.World, m *script.Member, d *script.Memory) {
	t.Helper()
	if m.Node != nil {
		w.Stop(m, script.Kept)
	}
	m.Disk = d
	require.NoError(t, w.Start(m, false))
	m.Modules = append(m.Modules, replication.NewResumption(m.Replication))
}

func backUp(w *script.World) (backups []*script.Memory) {
	for _, m := range w.Members {
		backups = append(backups, m.Disk.Copy())
	}
	return backups
}

// let lets a second pass, and messages arrive.
func let(w *script.World) {
	for range 20 {
		w.Pass(50 * time.Millisecond)
		w.Settle()
	}
}

func TestARestoredClusterGoesOnOnceAllNodesRun(t *testing.T) {
	w := started(t, 3, 2)
	n1, n2, n3 := w.Members[0], w.Members[1], w.Members[2]
	backups := backUp(w)
	w.Turn(n1, script.Fill(3, 1)...)
	w.Settle()

	w.Stop(n3, script.Kept)
	startOn(t, w, n1, backups[0])
	startOn(t, w, n2, backups[1])
	let(w)
	require.Nil(t, w.Leader(), "n3 may have more")
	require.Contains(t, n1.Replication.Alarm(), "is a copy")

	startOn(t, w, n1, n1.Disk.After(script.Lost))
	require.True(t, n1.Restored(), "a restart changes nothing")
	startOn(t, w, n3, backups[2])
	let(w)
	require.Equal(t, n1, w.Leader())
	require.Equal(t, "3@1.n1", n1.Log.Last().String())
	require.EqualValues(t, 3, n1.CommitIndex)
	for _, m := range w.Members {
		require.False(t, m.Torn, m.ID)
	}
}

func TestARestoredLeaderDoesNotGoOnIfAVoterIsAhead(t *testing.T) {
	for name, advance := range map[string]func(*script.World){
		"it has more entries": func(w *script.World) {
			w.Cuts = [][2]node.ID{{1, 3}}
			w.Turn(w.Members[0], script.Fill(1, 1)...)
			w.Settle()
			w.Cuts = nil
		},
		"it has been fenced": func(w *script.World) {
			n2 := w.Members[1]
			w.Turn(n2, func() { n2.Replication.ObserveTerm(n2.Term.Next(2)) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := started(t, 3, 2)
			backups := backUp(w)
			advance(w)

			startOn(t, w, w.Members[0], backups[0])
			for _, m := range w.Members[1:] {
				startOn(t, w, m, m.Disk.After(script.Kept))
			}
			let(w)
			require.Nil(t, w.Leader())
			require.True(t, w.Members[0].Restored())
		})
	}
}

func TestAnAnswerToAnEarlierProcessResumesNobody(t *testing.T) {
	w := started(t, 2, 2)
	n1, n2 := w.Members[0], w.Members[1]
	backup := n1.Disk.Copy()
	startOn(t, w, n2, n2.Disk.After(script.Kept))
	startOn(t, w, n1, backup.Copy())
	w.Turn(n1)
	w.Arrive(take(t, w, 1, 2))
	late := take(t, w, 2, 1)
	w.Arrive(late)
	require.True(t, n1.Leads)
	let(w)

	startOn(t, w, n1, backup)
	w.Arrive(late)
	require.False(t, n1.Leads)
}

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
