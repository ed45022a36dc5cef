package timerslack

import (
	"fmt"
	"os"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const restartArgument = "restart"

func TestMain(m *testing.M) {
	if len(os.Args) < 2 || os.Args[1] != restartArgument {
		os.Exit(m.Run())
	}
	Restart()
	own, _ := os.ReadFile("/proc/self/timerslack_ns")
	fmt.Printf("%q %s", os.Args[2:], own)
}

func TestARestartedProgramHasSlackAndItsArguments(t *testing.T) {
	if _, err := os.ReadFile("/proc/self/timerslack_ns"); err != nil {
		t.Skip(err)
	}
	said, err := exec.CommandContext(t.Context(), os.Args[0], restartArgument, "two words", "").Output()
	require.NoError(t, err)
	assert.Equal(t, `["two words" ""] 1000000`+"\n", string(said))
}
