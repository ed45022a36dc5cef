package client_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/03-server/server"
)

// A control character takes three bytes in a URL and six in JSON.
func TestAScanOfTheLongestKeysSurvivesTheWire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		store := newStore(10)
		serve(t, n, store, server.Config{})
		prefix := strings.Repeat("\x01", kv.MaxKey-4)
		for i := range kv.MaxScan + 1 {
			_, err := store.Do(t.Context(), kv.Put(fmt.Sprintf("%s%04d", prefix, i), make([]byte, 3000)))
			require.NoError(t, err)
		}

		p, err := dial(t, n, client.Config{}).Scan(t.Context(), kv.Range{Prefix: prefix, After: prefix + "0000", Limit: kv.MaxScan})
		require.NoError(t, err)
		require.Equal(t, kv.MaxScan, len(p.Items))
	})
}
