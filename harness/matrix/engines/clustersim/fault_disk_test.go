package clustersim

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/memdisk"
	"zeyrho/steps/04-journal/journal"
)

func TestRotSparesEveryFrameOfTheLastBatch(t *testing.T) {
	d := memdisk.New()
	j, _, err := journal.Open(d, journal.Config{}, nil)
	require.NoError(t, err)
	for range 2 { // batches of two frames
		require.NoError(t, j.Append([]byte("fish")))
		require.NoError(t, j.Append([]byte("soup")))
		require.NoError(t, j.Sync())
	}

	name, size := rottable(d, rand.New(rand.NewPCG(1, 1)))
	for at := range size + 1 {
		rotten := d.Clone()
		rotten.Flip(name, int64(at), 0)
		_, _, err := journal.Open(rotten, journal.Config{}, nil)
		require.Equal(t, at < size, err != nil, "byte %d of %d: %v", at, size, err)
	}
}
