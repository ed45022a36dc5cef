package partition_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/harness/lab/script"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/partition"
	"zeyrho/steps/08-transactions/rebalance"
	"zeyrho/steps/08-transactions/twophase"
)

// A coordinator that has not heard the primary's answer sends "cancel", the older abort, to every
// group.
func TestCancelLeavesAPreparedTransactionAlone(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := serve(t, "", "m")
		require.Equal(t, 200, s.part(1, `{"id": "T", "do": "promise", "home": "g0", "txn": {"put": {"zoe": "110"}}}`))
		require.Equal(t, 200, s.part(0, `{"id": "T", "do": "decide", "txn": {"put": {"alice": "90"}}}`))
		for group, why := range []string{"has committed", "is prepared"} {
			body := s.expect(group, "POST /part", `{"id": "T", "do": "cancel"}`, 412)
			require.Contains(t, body, why)
		}
		require.Equal(t, []int{90, 110}, values(t, s, "alice", "zoe"))

		require.Equal(t, 200, s.part(1, `{"id": "U", "do": "cancel"}`))
		require.Equal(t, 412, s.part(1, `{"id": "U", "do": "promise", "home": "g0", "txn": {"put": {"zoe": "0"}}}`))
	})
}

func TestTheRetryOfAPartThatWasLoggedAsJSONGetsItsFirstAnswer(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const part = `{"id": "T", "do": "decide", "txn": {"if": {"alice": 0}, "put": {"alice": "90"}}}`
		s := unstarted(t, "")
		s.start(0, script.NewMemory())
		opened, err := s.latest.Write(t.Context(), machine.Request{OpenSession: true, Tag: 7})
		require.NoError(t, err)
		id := session.Identity{Session: opened.Session, Number: 1}
		first, err := s.latest.Write(t.Context(), machine.Request{Identity: id, Change: twophase.Record([]byte(part))})
		require.NoError(t, err)

		retry, err := http.NewRequestWithContext(t.Context(), http.MethodPost, s.groups[0].At+"/part", strings.NewReader("\ufeff"+part))
		require.NoError(t, err)
		retry.Header.Set("Idempotency-Key", id.String())
		resp, err := memnet.Client().Transport.RoundTrip(retry)
		require.NoError(t, err)
		defer resp.Body.Close()
		require.Equal(t, 200, resp.StatusCode)
		require.Equal(t, fmt.Sprintf(`"%d"`, first.Result.Version), resp.Header.Get("ETag"))
	})
}

func TestAnOlderClientMayStillAskForQuiet(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := serve(t, "", "m")
		for body, want := range map[string]int{`{"id": "S", "prefix": "a"}`: 200, `{"id": "S", "end": true}`: 200, `{"prefix": "a"}`: 400} {
			s.expect(0, "POST /quiet", body, want)
		}
	})
}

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
