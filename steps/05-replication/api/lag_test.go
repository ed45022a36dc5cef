package api_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/05-replication/guard"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

func TestTheHeaderLagSaysHowFarBehindAStaleReadIs(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		p := start(t)
		p.serve(t)
		lag := func() (entries int, seconds float64) {
			r, _ := p.get(t, 1, "/kv/k?read=stale")
			_, err := fmt.Sscanf(r.Header.Get("Lag"), "entries=%d; seconds=%f", &entries, &seconds)
			require.NoError(t, err)
			return entries, seconds
		}
		lag() // returns once n2 has caught up

		p.cut.Store(true)
		synctest.Sleep(3 * time.Second) // of virtual time
		_, seconds := lag()
		require.InDelta(t, 3, seconds, 0.25)

		// One heartbeat gets through, and says that the leader's log has five more entries.
		first := node.Term(0).Next(1)
		heartbeat := replication.AppendEntries{Term: first, Prev: node.Position{Index: 2, Term: first}, LeaderCommit: 2, LeaderLast: 7}
		header := guard.AppendHeader{ClusterID: p.nodes[0].Log.ClusterID}
		require.True(t, p.stores[1].Loop.Tell(node.Message{From: 1, To: 2, Body: heartbeat, Header: header}, 0))
		entries, _ := lag()
		require.Equal(t, 5, entries)
	})
}
