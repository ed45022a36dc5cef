package cluster07_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/script/cluster07"
	"zeyrho/harness/util/unexported"
	"zeyrho/steps/07-failover/raft"
	"zeyrho/steps/07-failover/store"
)

// Package election may hold Raft's timer back, but a pre-vote is no reason to make it expire.
func TestAPreVoteStartsNoElectionUnlessRaftsTimerIsExpired(t *testing.T) {
	for _, isReset := range []bool{false, true} {
		w := cluster07.New(3, store.Config{})
		for _, move := range []string{"cluster", "kill n1", "timeout n3"} {
			require.NoError(t, w.Do(script.Line{Words: strings.Fields(move)}))
		}
		n3 := w.Nodes[3]
		timer := unexported.Value[*raft.Timer](n3.Election(), "timer")
		require.True(t, timer.Expired(), "during the pre-vote")
		if isReset {
			timer.Reset()
		}
		w.Stabilize()
		require.Equal(t, !isReset, n3.Leads)
	}
}
