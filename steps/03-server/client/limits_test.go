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

func TestAScanSendsItsPrefixCursorAndLimitTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		serve(t, n, newStore(10), server.Config{})
		c := dial(t, n, client.Config{})
		for _, key := range []string{"a1", "a2", "a3", "b1"} {
			_, err := c.Do(t.Context(), put(key, "v"))
			require.NoError(t, err)
		}

		for after, want := range map[string]string{"": "a1", "a1": "a2", "a2": "a3"} {
			p, err := c.Scan(t.Context(), kv.Range{Prefix: "a", After: after, Limit: 1})
			require.NoError(t, err)
			require.Len(t, p.Items, 1)
			require.Equal(t, want, p.Items[0].Key, "the key after %q", after)
			require.Equal(t, want != "a3", p.More, "more keys after %q", want)
		}
	})
}
