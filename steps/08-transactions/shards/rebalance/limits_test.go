package rebalance_test

import (
	"encoding/json"
	"fmt"
	"math"
	"sort"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/shards/rebalance"
)

// The destination reads no more than 8 times MaxBytes of the source's report. If the report were larger, the
// keys would stay frozen forever.
func TestTheLargestPlanLeavesRoomForTheLargestCopy(t *testing.T) {
	own := rebalance.State{Group: "a", ShardMap: rebalance.ShardMap{Groups: []rebalance.Group{{Name: "a", At: "http://a"}}}}
	ask := func(g rebalance.Group, _ bool) (rebalance.Report, error) {
		return rebalance.Report{Group: g.Name, ShardMap: own.ShardMap}, nil
	}
	plan := func(length int) (rebalance.Entry, error) {
		at := strings.Repeat("<", length) // in JSON, each takes six bytes
		return rebalance.Check(own, rebalance.Request{Move: 1, Do: rebalance.Plan, Group: "b", From: "m", At: at}, ask)
	}
	longest := sort.Search(kv.MaxValue, func(n int) bool {
		_, err := plan(n + 1)
		return err != nil
	})
	entry, err := plan(longest)
	require.NoError(t, err)

	report := rebalance.Report{Group: "a", ShardMap: entry.Move.ShardMap, Move: entry.Move}
	itemBytes := rebalance.MaxBytes / rebalance.MaxKeys
	for i := range rebalance.MaxKeys {
		key := fmt.Sprintf("%03d", i)
		key += strings.Repeat("<", min(itemBytes, kv.MaxKey)-len(key))
		value := make([]byte, itemBytes-len(key))
		report.Items = append(report.Items, rebalance.Item{Key: key, Value: value, Version: math.MaxUint64})
	}
	text, err := json.Marshal(report)
	require.NoError(t, err)
	require.Less(t, len(text), 8*rebalance.MaxBytes)

	_, err = plan(longest + 1)
	require.ErrorIs(t, err, kv.ErrInvalid)
}
