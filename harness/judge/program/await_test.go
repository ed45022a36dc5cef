package program

import (
	"context"
	"net"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/labtest"
	"zeyrho/harness/rig/real"
)

func TestTheFirstNodeDecidesWhetherPeerPortIsUsed(t *testing.T) {
	world := real.NewWorld(t.Context())
	defer world.Close()
	process, err := world.Start(real.Spec{Name: "n1", Path: "/bin/sleep", Args: []string{"60"}})
	require.NoError(t, err)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer listener.Close()
	open := listener.Addr().String()
	closed := labtest.FreeAddress(t)
	locate := func(p *peerPortProbe, peerAddr string) string {
		n := &Node{Addr: "PORT", PeerAddr: peerAddr}
		p.locate(t.Context(), n, process, 0, 0)
		return n.PeerAddr
	}

	var used, unused peerPortProbe
	assert.Equal(t, open, locate(&used, open))
	assert.Equal(t, "PORT", locate(&used, closed))
	assert.Equal(t, "PORT", locate(&unused, closed))
	assert.Equal(t, "PORT", locate(&unused, open))

	deaf := func() *Node { return &Node{PeerAddr: closed} }
	var undecided peerPortProbe
	calledOff, cancel := context.WithCancel(t.Context())
	cancel()
	undecided.locate(calledOff, deaf(), process, readyLimit, 0)
	assert.Equal(t, open, locate(&undecided, open))

	assert.NoError(t, unused.locate(t.Context(), deaf(), process, 0, 0))
	assert.ErrorContains(t, used.locate(t.Context(), deaf(), process, 0, 0), "which is its PEER_PORT")
	process.Kill()
	err = used.locate(t.Context(), deaf(), process, 0, readyLimit)
	assert.EqualError(t, err, "it was killed by SIGKILL")
}
