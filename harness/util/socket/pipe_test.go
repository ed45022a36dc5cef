package socket_test

import (
	"io"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/util/socket"
)

func TestAResetShowsUnlessTheStreamHasEndedBefore(t *testing.T) {
	for name, c := range map[string]struct {
		before func(socket.Conn) error
		want   error
	}{
		"open":        {func(socket.Conn) error { return nil }, syscall.ECONNRESET},
		"half closed": {socket.Conn.CloseWrite, io.EOF},
		"closed":      {socket.Conn.Close, io.EOF},
	} {
		ours, theirs := socket.Pipe()
		assert.NoError(t, c.before(ours), name)
		socket.Reset(ours)
		_, err := theirs.Read(make([]byte, 1))
		assert.ErrorIs(t, err, c.want, name)
	}
}
