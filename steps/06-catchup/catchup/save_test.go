package catchup_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/snapshot"
)

// failNext makes the next operation on m's disk fail, after skipping some.
func failNext(m *script.Member, skip int) {
	m.Disk.DieAt(1 + skip)
	m.Disk.Faults[0].Times = 1 // then the disk works again
}

func TestOneSnapshotIsWrittenAtATime(t *testing.T) {
	w := atRest(1, 1, 0)
	n1 := w.Members[0]
	n1.Hold = true
	w.Turn(n1, script.Fill(10, 100)...)
	w.Turn(n1, script.Fill(10, 100)...)
	require.Len(t, n1.Work, 1)
}

func TestASnapshotThatCannotBeWrittenLeavesTheLogAndNoFile(t *testing.T) {
	w := atRest(1, 1, 0)
	n1 := w.Members[0]
	n1.Hold = true
	w.Turn(n1, script.Fill(10, 100)...)
	failNext(n1, 2) // once the file has been created
	n1.Work[0].Do()
	require.Contains(t, n1.Disk.Names(), snapshot.Written)
	w.Turn(n1, n1.Work[0].Done)

	require.NoError(t, n1.Failed)
	require.Error(t, w.Catchup(1).Status.Failed)
	require.EqualValues(t, 1, n1.Log.First())
	require.NotContains(t, n1.Disk.Names(), snapshot.Written)
}

// runningClock is an Env whose clock moves even within a turn.
type runningClock struct{ *script.Member }

func (c runningClock) Now() time.Duration {
	c.World.Now += time.Microsecond
	return c.World.Now
}

func TestTheStatusSaysHowLongASnapshotTook(t *testing.T) {
	w := atRest(1, 1, 0)
	n1 := w.Members[0]
	n1.Env = runningClock{n1}
	w.Turn(n1, script.Fill(10, 100)...)
	status := w.Catchup(1).Status
	require.Positive(t, status.Paused)
	require.Greater(t, status.Took, status.Paused)
}

// n1 has applied enough for a second snapshot when it has to discard everything.
func TestAnEmptyNodeMakesNoSnapshot(t *testing.T) {
	w := atRest(2, 1, 0)
	n1, c := w.Members[0], w.Catchup(1)
	w.Cuts = [][2]node.ID{{1, 2}}
	n1.Hold = true
	w.Turn(n1, script.Fill(10, 100)...)
	w.Turn(n1, script.Fill(10, 100)...)
	w.Turn(n1, c.Replication.StepDown, func() { c.Replication.TruncateAfter(0) })
	play(t, w, "work n1")
	require.Empty(t, n1.Work)
}
