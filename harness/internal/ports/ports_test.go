package ports

import (
	"io"
	"net"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// Among 600 ports drawn at random, two would almost certainly be the same.
func TestAPortIsNotGivenOutTwiceThoughNobodyListensThere(t *testing.T) {
	given := map[string]bool{}
	for range 600 {
		addr, err := Reserve(t.Context())
		require.NoError(t, err)
		require.False(t, given[addr], addr)
		given[addr] = true
	}
}

func TestAStoreCanListenAtItsPort(t *testing.T) {
	addr, err := Reserve(t.Context())
	require.NoError(t, err)
	tcp, err := net.Listen("tcp", addr)
	require.NoError(t, err)
	require.NoError(t, tcp.Close())
	udp, err := net.ListenPacket("udp", addr)
	require.NoError(t, err)
	require.NoError(t, udp.Close())
}

func TestAPortThatTheSystemRemembersDoesNotCountAsFree(t *testing.T) {
	addr, err := Reserve(t.Context())
	require.NoError(t, err)
	server, err := net.Listen("tcp", addr)
	require.NoError(t, err)
	client, err := net.Dial("tcp", addr)
	require.NoError(t, err)
	accepted, err := server.Accept()
	require.NoError(t, err)
	require.NoError(t, accepted.Close()) // the side that closes first is left in TIME_WAIT
	_, err = io.ReadAll(client)
	require.NoError(t, err)
	require.NoError(t, client.Close())
	require.NoError(t, server.Close())

	_, err = listenWithoutReuse(t.Context(), addr)
	require.ErrorIs(t, err, syscall.EADDRINUSE)
}
