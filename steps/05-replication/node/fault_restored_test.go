package node_test

import (
	"fmt"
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

// afterRestores is a disk in a history to which that many restores have led.
type afterRestores struct {
	*script.Memory
	count uint64
}

func (d afterRestores) Restores() (uint64, bool) { return d.count, true }

func TestARestoreSkipsTheTermsOfEarlierHistoriesOnlyOnce(t *testing.T) {
	_, d := restored(t)
	for _, count := range []uint64{1, 1, 2} {
		d = d.After(script.Lost)
		r, err := open(afterRestores{d, count})
		require.NoError(t, err)
		require.Equal(t, fmt.Sprintf("%d000000.n1", count), r.Term.String())
	}
}
