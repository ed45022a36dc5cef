package partition_test

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/partition"
	"zeyrho/steps/08-transactions/rebalance"
)

func TestAShellThatCannotFollowAMoveMayNotScanAfterOne(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := serve(t, "", "m")
		older := &http.Client{Transport: &http.Transport{DialContext: memnet.Dial, DisableCompression: true}}
		defer older.CloseIdleConnections()
		scan := func(c *http.Client) int {
			resp, err := c.Get(s.groups[0].At + "/kv?limit=100")
			require.NoError(t, err)
			defer resp.Body.Close()
			return resp.StatusCode
		}

		require.Equal(t, 200, scan(older))
		require.NoError(t, s.Move(t.Context(), partition.Group{Name: "g1", From: "p"}, func(rebalance.Move) {}))
		require.Equal(t, 421, scan(older))
		require.Equal(t, 200, scan(memnet.Client()))
		_, err := s.dialGroup(0).Scan(t.Context(), kv.Range{Limit: 100}) // today's client, without a map
		require.ErrorContains(t, err, "-group g0", "it is not too old, but lacks a flag")
	})
}
