package node_test

import (
	"encoding/hex"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/05-replication/node"
)

func TestTheEpochFileTellsAVoteFromAFence(t *testing.T) {
	for _, c := range []struct {
		name, file string
		term       node.Term
		votedFor   node.ID
		epoch      string
	}{
		{"follows n3", "7a657972686f303507000000000000000300020000000000000000000100518b750c", node.NewTerm(2, 3), 3, "2.n3"},
		{"has voted for n3", "7a657972686f303507000000000000000300020000000000020000000100922bf9d7", node.NewTerm(2, 0), 3, "2.n3"},
		{"has not voted", "7a657972686f3035070000000000000000000200000000000000000001009b747cf0", node.NewTerm(2, 0), 0, "2.n0"},
	} {
		t.Run(c.name, func(t *testing.T) {
			stored, err := hex.DecodeString(c.file)
			require.NoError(t, err)
			d, _, _ := twoFrames(t, 1)
			d.Change(node.EpochFile, func([]byte) []byte { return stored })

			s := restart(t, d, idle)
			require.Equal(t, c.term, s.Term)
			require.Equal(t, c.votedFor, s.VotedFor)
			require.Equal(t, c.epoch, s.Epoch())
			require.Equal(t, stored, d.Bytes(node.EpochFile))
		})
	}
}

func TestAVoteIsPersistedEvenIfTheTermStays(t *testing.T) {
	d, _, _ := twoFrames(t, 1)
	restart(t, d, func(r *node.Replica) { r.Term, r.Leads, r.VotedFor = node.NewTerm(2, 0), false, 0 })
	restart(t, d, func(r *node.Replica) { r.VotedFor = 3 })
	require.Equal(t, node.ID(3), restart(t, d, idle).VotedFor)
}
