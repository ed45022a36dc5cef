package transport_test

import (
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/05-replication/transport"
)

// logLines passes on each line of a log.
type logLines chan string

func (l logLines) Write(line []byte) (int, error) {
	l <- string(line)
	return len(line), nil
}

func TestTheLogWarnsOfALostPeerButNotOfItsReturn(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		a := start(t, transport.Sender{Self: 1})
		b := start(t, transport.Sender{Self: 2})
		logged := make(logLines, 10)
		a.Log = slog.New(slog.NewTextHandler(logged, nil))

		a.Set(2, memnet.Address()) // nobody listens there
		a.Send(message)
		require.Contains(t, <-logged, `level=WARN msg="n2 is unreachable`)

		a.Set(2, b.Address)
		require.Eventually(t, func() bool {
			a.Send(message)
			return len(b.heard) > 1
		}, tooLong, time.Second)
		require.Contains(t, <-logged, `level=INFO msg="n2 is reachable"`)
		require.Empty(t, logged, "only a change is logged")
	})
}
