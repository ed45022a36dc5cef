package node_test

import (
	"encoding/hex"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/05-replication/node"
)

func TestADiskIsNewUntilItsLogIsWhole(t *testing.T) {
	d, _, second := twoFrames(t, 1)
	require.NoError(t, d.Remove("epoch"))
	require.True(t, restart(t, d, idle).New)
	require.True(t, restart(t, d, (*node.Replica).MarkTorn).New, "more damage does not bring its term back")
	require.False(t, restart(t, d, func(r *node.Replica) { r.Torn = false }).New)

	breakOff(d, second+1)
	s := restart(t, d, idle)
	require.True(t, s.Torn)
	require.False(t, s.New, "it has lost the end of its log, but not its term")
}

func TestTheEpochFileOfANewDiskOpens(t *testing.T) {
	stored, err := hex.DecodeString("7a657972686f303535120000000000000100010000000000000001010100000000000000000098744f44")
	require.NoError(t, err)
	d, _, _ := twoFrames(t, 1)
	d.Change("epoch", func([]byte) []byte { return stored })

	s := restart(t, d, idle)
	require.True(t, s.New)
	require.Equal(t, stored, d.Bytes("epoch"))
}
