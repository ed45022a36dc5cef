package partition_test

import (
	"context"
	"errors"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/08-transactions/txn"
	"zeyrho/steps/08-transactions/wire"
)

// dialThrough returns a client of all groups whose connections to g0 are made by dial.
func (s *served) dialThrough(dial func(ctx context.Context, network, address string) (net.Conn, error)) *partition.Client {
	all, err := partition.NewClient(s.groups, func(g partition.Group) (partition.Remote, error) {
		config := client.Config{Attempts: 2, Dial: memnet.Dial}
		if g.Name == "g0" {
			config.Dial = dial
		}
		config.Wrap = func(t http.RoundTripper) http.RoundTripper {
			t.(*http.Transport).MaxIdleConnsPerHost = -1 // so that every request dials
			return wire.Wrap(t)
		}
		c, err := client.New(g.At, config)
		return wire.Client{Client: c}, err
	})
	require.NoError(s.t, err)
	return all
}

var errDown = errors.New("connection refused")

func down(context.Context, string, string) (net.Conn, error) { return nil, errDown }

// requireNoLock fails the test if g1 has a prepared transaction.
func (s *served) requireNoLock() {
	s.t.Helper()
	s.expect(1, "POST /txn", `{"put": {"zoe": "100"}}`, 200)
}

// Group g1 cannot reach the primary, so only the coordinator can unlock zoe.
func TestACommitThatWasNeverSentHasNotHappenedAndLocksNothing(t *testing.T) {
	for name, c := range map[string]struct {
		hasSession bool
		alice      string
	}{
		"no session can be opened":   {false, "90"},
		"the session is open":        {true, "90"},
		"it is too large to be sent": {false, strings.Repeat("9", kv.MaxValue)},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				s := serveBut(t, "g0", "", "m")
				dial := memnet.Dial
				all := s.dialThrough(func(ctx context.Context, network, address string) (net.Conn, error) {
					return dial(ctx, network, address)
				})
				if c.hasSession {
					give(t, all, "alice")
				}
				dial = down

				x := txn.Begin(all, txn.Serializable)
				for key, value := range map[string]string{"alice": c.alice, "zoe": "110"} {
					_, err := x.Do(t.Context(), kv.Put(key, []byte(value)))
					require.NoError(t, err)
				}
				_, err := x.Commit(t.Context())
				require.Error(t, err)
				require.NotErrorIs(t, err, kv.ErrUnknown)
				s.requireNoLock()
			})
		})
	}
}

func TestACommitByHandThatWasNeverSentCanBeAbortedWithoutThePrimary(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := serveBut(t, "g0", "", "m")
		s.coordinate(s.dialThrough(down), prepareZoe, "commit T at g0 put alice 90 → "+errDown.Error(), "abort T at g1 → ok, g1 knows that T is aborted")
		s.requireNoLock()
	})
}
