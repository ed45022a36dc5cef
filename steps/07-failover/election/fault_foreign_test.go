package election_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/07-failover/store"
)

// n3 is started on the directory of another cluster's n3. n1 and n2 are whole, and are a quorum.
func TestAForeignDiskDoesNotStopAnElection(t *testing.T) {
	other := newCluster(3, store.Config{})
	require.NoError(t, other.Start(other.Members[0], true)) // a false start, so that it draws another cluster ID
	other.Members[0].Disk = script.NewMemory()
	other.InFlight = nil
	require.NoError(t, other.StartAll())
	other.let(time.Second)
	other.Turn(other.Members[0], script.Fill(20, 1)...) // its log is the longer one
	other.let(time.Second)

	w := started(t, 3)
	n1, n3 := w.Members[0], w.Members[2]
	require.NotEqual(t, n1.Log.ClusterID, other.Members[0].Log.ClusterID)
	w.Stop(n3, script.Kept)
	n3.Disk = other.Members[2].Disk.After(script.Kept)
	require.NoError(t, w.Start(n3, false))

	w.Stop(n1, script.Kept) // an ordinary restart of the leader
	require.NoError(t, w.Start(n1, false))
	w.let(time.Minute)
	if w.Leader() == nil {
		t.Error("nobody leads after a minute, although n1 and n2 are whole")
	}

	w.Stop(n3, script.Kept)
	w.let(time.Minute)
	if w.Leader() == nil {
		t.Error("nobody leads a minute after the foreign node was stopped")
	}
}
