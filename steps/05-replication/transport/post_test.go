package transport

import (
	"errors"
	"log/slog"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/05-replication/node"
)

// An oversized queue stands in for a node that sends as fast as run gathers.
func TestAPostEndsAlthoughMoreMessagesKeepComing(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		refuse := func(string, string, time.Duration) (net.Conn, error) { return nil, errors.New("refused") }
		a := New(t.Context(), Config{Sender: Sender{Self: 1}, Log: slog.New(slog.DiscardHandler), Dial: refuse})
		p := &peer{queue: make(chan node.Message, 3*maxQueue), conn: new(net.TCPConn)}
		a.peers[2] = p
		for range cap(p.queue) {
			a.Send(node.Message{From: 1, To: 2, Body: "news"})
		}

		go a.run(2, p)
		synctest.Wait()
		require.Equal(t, maxQueue, a.Peer(2).Lost, "the messages in the first post")
	})
}
