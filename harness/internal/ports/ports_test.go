package ports_test

import (
	"net"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/ports"
)

// Among 600 ports drawn at random, two would almost certainly be the same.
func TestAPortIsNotGivenOutTwiceThoughNobodyListensThere(t *testing.T) {
	given := map[string]bool{}
	for range 600 {
		addr, err := ports.Reserve(t.Context())
		require.NoError(t, err)
		require.False(t, given[addr], addr)
		given[addr] = true
	}
}

func TestAStoreCanListenAtItsPort(t *testing.T) {
	addr, err := ports.Reserve(t.Context())
	require.NoError(t, err)
	tcp, err := net.Listen("tcp", addr)
	require.NoError(t, err)
	require.NoError(t, tcp.Close())
	udp, err := net.ListenPacket("udp", addr)
	require.NoError(t, err)
	require.NoError(t, udp.Close())
}
