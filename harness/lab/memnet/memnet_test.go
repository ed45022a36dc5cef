package memnet_test

import (
	"bytes"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
)

func connect(t *testing.T) (client, server net.Conn) {
	l := memnet.Listen(t, memnet.Address())
	client, err := memnet.Dial(t.Context(), "tcp", l.Addr().String())
	require.NoError(t, err)
	server, err = l.Accept()
	require.NoError(t, err)
	return client, server
}

func TestEverythingThatWasWrittenArrivesBeforeTheEnd(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		client, server := connect(t)
		text := bytes.Repeat([]byte("0123456789"), 100_000)
		go func() {
			client.Write(text)
			client.Close()
		}()
		got, err := io.ReadAll(server)
		require.NoError(t, err)
		assert.True(t, bytes.Equal(text, got))
		_, err = server.Write(text)
		assert.ErrorIs(t, err, syscall.EPIPE)
	})
}

func TestADeadlinePassesInVirtualTime(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		client, _ := connect(t)
		began := time.Now()
		require.NoError(t, client.SetDeadline(began.Add(time.Hour)))
		written, err := client.Write(make([]byte, 1<<20))
		assert.ErrorIs(t, err, os.ErrDeadlineExceeded)
		assert.Positive(t, written, "some bytes fit although nobody reads")
		assert.Equal(t, time.Hour, time.Since(began))

		require.NoError(t, client.SetReadDeadline(began.Add(2*time.Hour)))
		_, err = client.Read(make([]byte, 1))
		assert.ErrorIs(t, err, os.ErrDeadlineExceeded)
		assert.Equal(t, 2*time.Hour, time.Since(began))
	})
}

func TestAnAddressRefusesUnlessSomebodyListens(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		address := memnet.Address()
		for range 2 {
			_, err := memnet.Dial(t.Context(), "tcp", address)
			require.ErrorIs(t, err, syscall.ECONNREFUSED)

			l := memnet.Listen(t, address)
			unaccepted, err := memnet.Dial(t.Context(), "tcp", address)
			require.NoError(t, err)
			require.NoError(t, l.Close())
			_, err = unaccepted.Read(make([]byte, 1))
			require.ErrorIs(t, err, io.EOF)
		}
	})
}
