package real_test

import (
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// With a terminal, a program that sets one of its modes would be stopped as a background job.
func TestAKeptProgramHasNoTerminal(t *testing.T) {
	master, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	if err != nil {
		t.Skip(err)
	}
	defer master.Close()
	require.NoError(t, unix.IoctlSetPointerInt(int(master.Fd()), unix.TIOCSPTLCK, 0))
	number, err := unix.IoctlGetUint32(int(master.Fd()), unix.TIOCGPTN)
	require.NoError(t, err)
	terminal, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	require.NoError(t, err)
	defer terminal.Close()

	harness := exec.CommandContext(t.Context(), os.Args[0])
	harness.Env = append(os.Environ(), "REAL_TEST_PROGRAM=terminal harness")
	harness.Stdin = terminal
	harness.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	said, err := harness.CombinedOutput()
	require.NoError(t, err, "%s", said)
	require.Equal(t, "terminal\nnone\n", string(said))
}
