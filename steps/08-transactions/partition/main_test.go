package partition_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

// The tests with real servers mostly wait for timers, so more of them run at once than there are cores.
func TestMain(m *testing.M) {
	if err := flag.Set("test.parallel", "12"); err != nil {
		panic(err)
	}
	os.Exit(m.Run()) // it parses the flags, so the command line wins
}

// reserveAddress returns an address where nobody listens, and that no other test gets while t runs.
// The reservation is a UDP socket at the same port.
func reserveAddress(t *testing.T) string {
	const first, end = 30_000, 32_768 // below the ports that the system hands out
	for _, i := range rand.Perm(end - first) {
		address := fmt.Sprint("127.0.0.1:", first+i)
		reservation, err := net.ListenPacket("udp", address)
		if err != nil {
			continue
		}
		t.Cleanup(func() { reservation.Close() })
		if probe, err := net.Listen("tcp", address); err == nil {
			require.NoError(t, probe.Close())
			return address
		}
	}
	require.FailNow(t, "no port is free")
	return ""
}
