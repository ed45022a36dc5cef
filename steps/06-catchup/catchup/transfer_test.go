package catchup_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/script/cluster06"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/06-catchup/snapshot"
)

// play runs commands in the language of the scripts in testdata.
func play(t *testing.T, w *cluster06.Cluster, moves ...string) {
	for _, move := range moves {
		require.NoError(t, w.Do(script.Line{Words: strings.Fields(move)}), move)
	}
}

// offered returns three nodes, of which only n1 has a snapshot. Its offer is on the way to n2.
func offered(t *testing.T) (w *cluster06.Cluster, n2 *script.Member) {
	w = atRest(3, 1, 0)
	play(t, w, "fill n1 5 size=100", "settle", "cut n1", "pass 1h", "fill n1 10 size=100")
	play(t, w, "heal n1 n2", "wait until n1 sends n2 SnapshotOffer")
	return w, w.Members[1]
}

func TestAnOldLeadersOfferIsIgnored(t *testing.T) {
	w, _ := offered(t)
	play(t, w, "promote n3", "deliver n3 n2", "deliver n1 n2")
	_, asks := w.Take(2, 1, false)
	require.False(t, asks)
}

func TestAHalfFetchedSnapshotIsDeletedWhenTheLeaderChanges(t *testing.T) {
	w, n2 := offered(t)
	play(t, w, "deliver n1 n2")
	require.Contains(t, n2.Disk.Names(), snapshot.Received)
	play(t, w, "promote n3", "deliver n3 n2")
	require.NotContains(t, n2.Disk.Names(), snapshot.Received)
}

func TestAnOldLeadersSnapshotDoesNotReplaceANewLeadersEntries(t *testing.T) {
	w, n2 := offered(t)
	play(t, w, "hold n2", "stabilize", "promote n3", "deliver n3 n2", "work n2")
	require.Equal(t, w.Members[2].Log.Last(), n2.Log.Last())
}

func TestASnapshotThatArrivesDamagedIsFetchedAgain(t *testing.T) {
	w, n2 := offered(t)
	play(t, w, "hold n2", "stabilize")
	n2.Disk.Flip(snapshot.Received, 500, 0)
	play(t, w, "work n2")
	require.ErrorIs(t, w.Catchup(2).Status.Failed, snapshot.ErrDamaged)
	require.Zero(t, w.Catchup(2).Status.Fetched)

	play(t, w, "settle", "work n2")
	require.Equal(t, w.Members[0].Log.Last(), n2.Log.Last())
}

func TestAChunkThatCannotBeReadIsNotSent(t *testing.T) {
	for skip, call := range []string{"open", "read"} {
		w, _ := offered(t)
		play(t, w, "deliver n1 n2")
		failNext(w.Members[0], skip)
		play(t, w, "deliver n2 n1")
		require.Empty(t, w.InFlight, "after a failed %s", call)
	}
}

func TestAChunkIsIgnoredIfNoneIsExpected(t *testing.T) {
	w, n2 := offered(t)
	play(t, w, "hold n2", "stabilize")
	w.Arrive(node.Message{From: 1, To: 2, Body: catchup.Chunk{ChunkRequest: w.Catchup(2).NextChunk}})
	require.Len(t, n2.Work, 1)
}

func TestTheLogsGrowthIsMeasuredFromAFetchedSnapshot(t *testing.T) {
	w, _ := offered(t)
	play(t, w, "settle", "fill n1 5 size=100", "settle")
	require.Zero(t, w.Catchup(2).Status.Written)
}

func TestANodeLeadsALearnerThatItKnowsOnlyFromASnapshot(t *testing.T) {
	w := atRest(2, 1, 0)
	play(t, w, "cut n2", "pass 1h", "join n3", "add n1 n3 127.0.0.1:9", "fill n1 10 size=100")
	play(t, w, "heal", "settle", "crash n1", "promote n2", "settle")
	require.Equal(t, w.Members[1].Log.Last(), w.Members[2].Log.Last())
}

func TestASnapshotWithRightChecksumsAndImpossibleSessionsEndsTheNode(t *testing.T) {
	w, n2 := offered(t)
	n1 := w.Members[0]
	s, _, err := snapshot.Read(n1.Disk, snapshot.Name(n1.LastApplied))
	require.NoError(t, err)
	s.Sessions.Slots = []session.Slot{{ID: "of another cluster"}}
	size, err := snapshot.Write(n1.Disk, snapshot.Written, s)
	require.NoError(t, err)

	offer := catchup.SnapshotOffer{Term: n1.Term, At: s.Position, Size: size}
	piece := catchup.Chunk{SnapshotOffer: offer, Data: n1.Disk.Bytes(snapshot.Written)}
	w.Arrive(node.Message{From: 1, To: 2, Body: offer}, node.Message{From: 1, To: 2, Body: piece})
	require.ErrorContains(t, n2.Failed, "of another cluster")
}
