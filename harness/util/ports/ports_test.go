package ports

import (
	"context"
	"io"
	"net"
	"net/netip"
	"os/exec"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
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
	port := server.Addr().(*net.TCPAddr).Port
	require.False(t, IsFree(port))
	require.NoError(t, server.Close())

	require.ErrorIs(t, tryToBind(port, reuseOff), syscall.EADDRINUSE)
	require.True(t, IsFree(port), "a Go server can listen there all the same")
}

func TestAClientIsRefusedWhileItsPortIsTried(t *testing.T) {
	addr, err := Reserve(t.Context())
	require.NoError(t, err)
	trying, done := context.WithCancel(t.Context())
	go func() {
		defer done()
		for range 20_000 {
			IsFree(int(netip.MustParseAddrPort(addr).Port()))
		}
	}()
	for trying.Err() == nil {
		_, err := net.Dial("tcp", addr)
		require.ErrorIs(t, err, syscall.ECONNREFUSED)
	}
}

func TestAPortIsFreeAtOnceWhileProgramsAreStarted(t *testing.T) {
	const starts = 100
	started := make(chan struct{})
	go func() {
		defer close(started)
		for range starts {
			assert.NoError(t, exec.Command("true").Run())
		}
	}()
	for {
		select {
		case <-started:
			return
		default:
		}
		ctx, release := context.WithCancel(t.Context())
		addr, err := Reserve(ctx)
		require.NoError(t, err)
		l, err := net.Listen("tcp", addr)
		require.NoError(t, err)
		l.Close()
		release()
	}
}
