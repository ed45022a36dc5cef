package real

import (
	"net"
	"net/netip"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAListenersAddressIsFound(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer listener.Close()
	addrs, _ := listeningAddrs([]member{{pid: os.Getpid()}})
	require.Contains(t, addrs[os.Getpid()], netip.MustParseAddrPort(listener.Addr().String()))
}
