package server_test

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/03-server/server"
)

func TestAVerboseLogLeavesOutThePollingOfTheStatus(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var logged strings.Builder
		log := slog.New(slog.NewTextHandler(&logged, &slog.HandlerOptions{Level: slog.LevelDebug}))
		l := newMemory()
		ctx, stop := context.WithCancel(t.Context())
		r := &running{t, l.dial, stop, make(chan error, 1)}
		go func() { r.ended <- server.New(newStore(), server.Config{Log: log}).Run(ctx, l) }()

		w := r.connect()
		for _, path := range []string{"/status", "/kv/seat"} {
			w.get(path)
			_, err := w.read("GET")
			require.NoError(t, err)
		}
		stop()
		require.NoError(t, <-r.ended)

		require.Contains(t, logged.String(), "path=/kv/seat")
		require.NotContains(t, logged.String(), "/status")
	})
}
