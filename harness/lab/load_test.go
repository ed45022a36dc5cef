package lab_test

import (
	"context"
	"log/slog"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/03-server/store"
)

// loaded returns a desk at a server, and a counter of the puts that reach it. After the first few
// puts, the server acknowledges them but does nothing.
func loaded(t *testing.T, few int64) (desk, *atomic.Int64) {
	var puts atomic.Int64
	s := server.New(store.Open(store.Config{}), server.Config{Log: slog.New(slog.DiscardHandler), Wrap: func(inner http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodPut && puts.Add(1) > few {
				w.Header().Set("ETag", `"99"`)
				w.WriteHeader(http.StatusNoContent)
				return
			}
			inner.ServeHTTP(w, r)
		})
	}})
	l, err := server.Listen("127.0.0.1:0")
	require.NoError(t, err)
	ctx, stop := context.WithCancel(t.Context())
	t.Cleanup(stop)
	go s.Run(ctx, l)
	address := "http://" + l.Addr().String()
	d := at(t, lab.Promotes, address)
	d.Address = address
	return d, &puts
}

func TestWhatIsWrittenInTheBackgroundIsCountedAndLookedFor(t *testing.T) {
	d, _ := loaded(t, 1<<40)
	require.Contains(t, d.says("load off"), "no load is running")
	require.Contains(t, d.says("load 0"), `"0" is not a number from 1 to 1000`)
	require.Equal(t, "3 clients are writing; \"load off\" stops them\n", d.says("load 3"))
	require.Contains(t, d.says("load 4"), "a load is already running")
	require.Eventually(t, func() bool { return !strings.HasPrefix(d.says("load"), "0 writes") }, 10*time.Second, time.Millisecond)
	require.Regexp(t, `^\d+ writes were acknowledged in \d+\.\d s; the longest gap was \d+\.\d\d s\nno acknowledged write was lost\n$`, d.says("load off"))
}

func TestWhatIsLostOfThatIsFound(t *testing.T) {
	d, puts := loaded(t, 10)
	d.says("load 1")
	require.Eventually(t, func() bool { return puts.Load() > 20 }, 10*time.Second, time.Millisecond)
	require.Contains(t, d.says("load off"), "LOST, an acknowledged write to load-1\n")
}

func TestOrdersCountUpwardsOrAreScatteredByAHash(t *testing.T) {
	d, puts := loaded(t, 1<<40)
	for _, wrong := range []string{"load rising 0", "load hashed many", "load rising 1 2"} {
		require.Contains(t, d.says(wrong), "only a number from 1 to 100000 may follow")
	}
	require.Zero(t, puts.Load())

	require.Equal(t, "ok, wrote order-000001 to order-000003\n", d.says("load rising 3"))
	require.Equal(t, "ok, wrote order-000004 to order-000203\n", d.says("load rising"))
	require.Regexp(t, `^ok, wrote [a-z]-order-000204 to [a-z]-order-000403\n$`, d.says("load hashed"))
	require.EqualValues(t, 403, puts.Load())

	require.Contains(t, get(t, d.Address+"/kv/order-000203"), "paid")
	for letter := 'a'; letter <= 'z'; letter++ {
		require.Contains(t, get(t, d.Address+"/kv?prefix="+string(letter)+"-order-"), "-order-000")
	}
}
