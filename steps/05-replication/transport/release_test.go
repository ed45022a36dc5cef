package transport_test

import (
	"hash/crc32"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/fxamacker/cbor/v2"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/transport"
)

const mixed = "n1 and n2 run different releases: stop all nodes and upgrade"

// frame and header are the parts of a batch that every release reads.
type (
	frame struct {
		Sum   uint32
		Batch []byte `cbor:"Post"` // keeps its old name, so that an earlier release can decode it and explain its refusal
	}
	header struct {
		Cluster  string
		Self, To node.ID
	}
)

func TestAPostOfAnotherReleaseIsRefusedAndLoggedOnce(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		n1 := start(t, transport.Sender{Cluster: "x", Self: 1})
		logged := make(logLines, 10)
		n1.Log = slog.New(slog.NewTextHandler(logged, nil))
		require.Empty(t, n1.Alarm())

		for _, cluster := range []string{"x", "protocol 999: x"} { // without a protocol version, and with a later one
			text, err := cbor.Marshal(header{Cluster: cluster, Self: 2, To: 1})
			require.NoError(t, err)
			conn, err := memnet.Dial(t.Context(), "tcp", n1.Address)
			require.NoError(t, err)
			require.NoError(t, cbor.NewEncoder(conn).Encode(frame{crc32.ChecksumIEEE(text), text}))

			var refusal string
			require.NoError(t, cbor.NewDecoder(conn).Decode(&refusal))
			require.Contains(t, refusal, mixed)
			conn.Close()
		}
		require.Contains(t, n1.Alarm(), mixed)
		require.Len(t, logged, 1)
		require.Contains(t, <-logged, mixed)

		<-time.After(time.Second)
		upgraded := start(t, transport.Sender{Cluster: "x", Self: 2})
		upgraded.Set(1, n1.Address)
		upgraded.Send(node.Message{From: 2, To: 1, Body: message.Body})
		n1.next(t)
		require.Empty(t, n1.Alarm())
	})
}

// The test plays an n2 of an old release, which knows nothing of protocol versions and only compares
// the cluster's name.
func TestANodeWithoutANumberRefusesOurPosts(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		n1 := start(t, transport.Sender{Cluster: "x", Self: 1})
		n2 := memnet.Listen(t, memnet.Address())
		n1.Set(2, n2.Addr().String())
		n1.Send(message)

		conn := accept(t, n2)
		defer conn.Close()
		var f frame
		require.NoError(t, cbor.NewDecoder(conn).Decode(&f))
		var h header
		require.NoError(t, cbor.Unmarshal(f.Batch, &h))
		require.NotEqual(t, "x", h.Cluster)
		require.NoError(t, cbor.NewEncoder(conn).Encode(`this node is in cluster "x"`))

		synctest.Wait()
		require.Contains(t, n1.Alarm(), mixed)
		require.Contains(t, n1.Peer(2).LastError, "stop all nodes and upgrade")
		<-time.After(time.Minute)
		require.Empty(t, n1.Alarm(), "n2 has not been heard for a long time")
	})
}
