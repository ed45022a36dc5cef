package stages

import (
	"net"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/rig"
	"zeyrho/harness/real"
)

func TestTheFirstNodeDecidesWhetherPeerPortIsUsed(t *testing.T) {
	r := unstartedRun(t, rig.Cell{Column: rig.YourServer})
	process, err := r.World.Start(real.Spec{Name: "n1", Path: "/bin/sleep", Args: []string{"60"}})
	require.NoError(t, err)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer listener.Close()
	open, closed := listener.Addr().String(), freePort(r)
	locate := func(p *peerPortProbe, peerAddr string) string {
		s := &rig.Server{R: r, Process: process, Addr: "PORT", PeerAddr: peerAddr}
		p.locate(s, 0, 0)
		return s.PeerAddr
	}

	var used, unused peerPortProbe
	assert.Equal(t, open, locate(&used, open))
	assert.Equal(t, "PORT", locate(&used, closed))
	assert.Equal(t, "PORT", locate(&unused, closed))
	assert.Equal(t, "PORT", locate(&unused, open))

	deaf := func() *rig.Server { return &rig.Server{R: r, Process: process, PeerAddr: closed} }
	assert.NoError(t, unused.locate(deaf(), 0, 0))
	assert.ErrorContains(t, used.locate(deaf(), 0, 0), "which is its PEER_PORT")
	process.Kill()
	err = used.locate(deaf(), 0, rig.OpTimeout)
	assert.EqualError(t, err, "it was killed by SIGKILL")
}
