package node_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/steps/05-replication/node"
)

// restored returns a leader that has been started on a copy of its disk, and that copy.
func restored(t *testing.T) (*node.Replica, *script.Memory) {
	d := script.NewMemory()
	r, err := open(d)
	require.NoError(t, err)
	life[0](r)
	r.LeaseBound = 1 // then the epoch file always holds LostIn
	require.NoError(t, r.Sync())

	d = d.Copy()
	r, err = open(d)
	require.NoError(t, err)
	return r, d
}

func TestACopyIsTornBeforeItsFirstTurnAndWhateverElseItLoses(t *testing.T) {
	_, d := restored(t)
	r, err := open(d.After(script.Lost))
	require.NoError(t, err)
	require.False(t, r.Leads)
	require.True(t, r.Restored())

	require.NoError(t, r.BeforeCut(false))
	require.NoError(t, r.BeforeCut(true))
	require.Equal(t, node.AnyTerm, r.LostIn())
}

func TestACopyThatHasCaughtUpIsNoCopyAfterACrash(t *testing.T) {
	r, d := restored(t)
	r.Torn = false
	require.NoError(t, r.Sync())

	r, err := open(d.After(script.Kept))
	require.NoError(t, err)
	require.NoError(t, r.BeforeCut(true))
	require.False(t, r.Restored())
}
