package rebalance_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/shards/rebalance"
	"zeyrho/steps/08-transactions/twophase"
)

// The file is group b's log. The group stores dora, is restored, and then hears from the other groups.
func TestAStoredWaitClosesAllKeysUntilItEnds(t *testing.T) {
	log, err := os.ReadFile("testdata/restored.txt")
	require.NoError(t, err)
	s := &store{t, map[string]*rebalance.Map{"b": rebalance.NewMap(tree.New())}, map[string]kv.Version{}}
	var closed []bool
	for record := range strings.Lines(string(log)) {
		require.Equal(t, kv.Done, s.change("b", []byte(record)).Status, record)
		s.restart("b")
		closed = append(closed, twophase.WasDeferred(s.apply("b", kv.Put("zoe", []byte("1")))))
	}
	require.Equal(t, []bool{false, false, true, false}, closed)
	require.Equal(t, "1", string(s.maps["b"].Get("dora").Value))
}

// Once the log is truncated, the snapshot is the only record that the group must wait.
func TestASnapshotOfAWaitingGroupSaysThatItWaits(t *testing.T) {
	s := newStore(t, "", "m")
	s.change("b", rebalance.Restored{Waiting: true}.Record())
	require.Contains(t, string(s.maps["b"].Get("\xff").Value), `"waiting":true`)
}
