package real

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// holderOf returns an idle process whose only socket is a copy of socket.
func holderOf(t *testing.T, socket any) member {
	file, err := socket.(interface{ File() (*os.File, error) }).File()
	require.NoError(t, err)
	defer file.Close()
	cmd := exec.CommandContext(t.Context(), "sleep", "60")
	cmd.ExtraFiles = []*os.File{file}
	require.NoError(t, cmd.Start())
	t.Cleanup(func() { cmd.Wait() })
	return member{pid: cmd.Process.Pid}
}

func TestAConnectionToADaemonIsSeen(t *testing.T) {
	for network, addr := range map[string]string{"tcp": "127.0.0.1:0", "unix": filepath.Join(t.TempDir(), "s")} {
		t.Run(network, func(t *testing.T) {
			daemon, err := net.Listen(network, addr)
			require.NoError(t, err)
			defer daemon.Close()
			conn, err := net.Dial(network, daemon.Addr().String())
			require.NoError(t, err)
			defer conn.Close()

			assert.False(t, holderOf(t, daemon).isConnected(nil), "it only listens")
			assert.True(t, holderOf(t, conn).isConnected(nil))
			if peer, ok := daemon.Addr().(*net.TCPAddr); ok {
				assert.False(t, holderOf(t, conn).isConnected([]int{peer.Port}), "that port does not count")
			}
		})
	}
}
