package catchup_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/script/cluster06"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/06-catchup/store"
)

// n1 has a long log that is no longer needed, and it receives a snapshot of a log that has diverged
// from it. The power fails at each call in turn.
func TestALossOfPowerLeavesTheLogOrTheSnapshot(t *testing.T) {
	for n, done := 1, false; !done; n++ {
		for _, fate := range []script.Fate{script.Lost, script.Torn, script.Kept} {
			c := store.Config{SegmentSize: 512}
			c.Replication.Acks, c.Catchup.Every = 1, 1000
			w := cluster06.New(2, c)
			require.NoError(t, w.StartAll())
			w.Settle()
			n1, n2 := w.Members[0], w.Members[1]
			w.Cuts, n1.Hold = [][2]node.ID{{1, 2}}, true
			w.Turn(n1, script.Fill(30, 100)...)
			w.Turn(n2, w.Promote(n2))
			w.Turn(n2, script.Fill(12, 100)...)
			after := n2.Log.Last()
			before := n1.Log.At(after.Index)

			w.Cuts, n1.Hold = nil, false
			n1.Disk.DieAt(n)
			w.Settle()
			done = n1.Node != nil
			w.Stop(n1, fate)
			require.NoError(t, w.Start(n1, false))
			require.True(t, n1.Log.Last() == after || !done && n1.Log.Has(before), "call %d: the log ends with %v", n, n1.Log.Last())
			w.Settle()
			require.Equal(t, after, n1.Log.At(n1.LastApplied), "call %d", n)
			require.Equal(t, n2.Machine.Scan(kv.Range{}), n1.Machine.Scan(kv.Range{}))
		}
	}
}

// Verifying a snapshot takes as much memory as the whole store, so only one check may run at a time.
func TestASnapshotThatIsSentIsCheckedOnceAtATime(t *testing.T) {
	c := store.Config{}
	c.Catchup.Every = 1000
	w := cluster06.New(1, c)
	require.NoError(t, w.StartAll())
	n1 := w.Members[0]
	w.Turn(n1, script.Fill(12, 100)...)
	at, size := w.Catchup(1).Saved()
	want := node.Message{From: 2, To: 1, Body: catchup.ChunkRequest{SnapshotOffer: catchup.SnapshotOffer{Term: n1.Term, At: at, Size: size}}}
	n1.Hold = true
	w.Turn(n1, want, want)
	require.Len(t, w.InFlight, 2)
	require.Len(t, n1.Work, 1)
}

// n1 begins a snapshot of entries that only it has. Before the snapshot is finished, a new leader, n2,
// replaces them with fewer entries, as many, or more.
func TestASnapshotOfEntriesThatWereReplacedIsDropped(t *testing.T) {
	for replaced := 9; replaced <= 14; replaced++ {
		w := atRest(2, 1, 0)
		n1, n2 := w.Members[0], w.Members[1]
		w.Cuts, n1.Hold, n2.Hold = [][2]node.ID{{1, 2}}, true, true
		w.Turn(n1, script.Fill(12, 100)...)
		require.Len(t, n1.Work, 1)
		w.Turn(n2, w.Promote(n2))
		w.Turn(n2, script.Fill(replaced, 1)...)
		w.Cuts = nil
		w.Settle()
		require.Equal(t, n2.Log.Last(), n1.Log.Last())

		require.NoError(t, w.Do(script.Line{Words: []string{"work", "n1"}}))
		at, _ := w.Catchup(1).Saved()
		require.Zero(t, at, "%d entries", replaced)

		w.Stop(n1, script.Lost)
		require.NoError(t, w.Start(n1, false))
		w.Settle()
		require.Equal(t, n2.Machine.Scan(kv.Range{}), n1.Machine.Scan(kv.Range{}))
	}
}
