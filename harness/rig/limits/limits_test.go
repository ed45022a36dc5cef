package limits

import (
	"os"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAProgramDrawsNoLimitsAndRefusesThemUnlessItEnablesThem(t *testing.T) {
	require.Empty(t, Draw(1, "baseline"))
	require.ErrorContains(t, Values{"twophase.Most": 1}.Settable(), "this program cannot change twophase.Most")
	require.ErrorContains(t, Values{"twophase.Most": 0}.Check(), "at least 1")
	require.ErrorContains(t, Values{"twophase.Least": 1}.Check(), `there is no limit "twophase.Least"; there are server.small, `)
}

// A limit that was renamed or made a constant is left out. That would weaken every simulated cell, and leave it green.
func TestEveryLimitIsLinkedToItsStep(t *testing.T) {
	run := exec.CommandContext(t.Context(), "go", "run", "-buildvcs=false", "./testdata/draw")
	run.Stderr = os.Stderr
	out, err := run.Output()
	require.NoError(t, err)
	for _, name := range names() {
		require.Contains(t, string(out), name+" = 1\n", "no seed makes this limit 1")
	}
	require.Contains(t, string(out), "twophase.Most is 2, and then 1000 again")
}
