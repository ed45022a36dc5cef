package limits

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyConstantsAreRenamed(t *testing.T) {
	const source = `package rebalance

const (
	MaxKeys = 1000 // MaxKeys
	twice   = 2*MaxKeys + twophase.Most + mvcc.MaxKeys
)

func full(n int) bool { return n > MaxKeys }
`
	changed, declared := renameConstants("rebalance", []byte(source))

	want := strings.NewReplacer("MaxKeys =", "MaxKeys_real =", "*MaxKeys", "*MaxKeys_real", "Most", "Most_real")
	require.Equal(t, want.Replace(source), string(changed))
	require.Len(t, declared, 1)
	require.Equal(t, "rebalance.MaxKeys", declared[0].name())
}

func TestAProgramWithConstantsDrawsNoLimitsAndRefusesThem(t *testing.T) {
	require.Empty(t, Draw(1, "baseline"))
	require.ErrorContains(t, Values{"twophase.Most": 1}.Settable(), "is a constant in this program")
	require.ErrorContains(t, Values{"twophase.Most": 0}.Check(), "at least 1")
	require.ErrorContains(t, Values{"twophase.Least": 1}.Check(), `there is no limit "twophase.Least"; there are server.small, `)
}

// A build that fails with the overlay goes on without it, and a limit that was renamed is left out.
// Both would weaken every simulated cell, and leave it green.
func TestEveryLimitBecomesAVariable(t *testing.T) {
	root, err := filepath.Abs("../../..")
	require.NoError(t, err)
	overlay, err := Overlay(root, t.TempDir(), "")
	require.NoError(t, err)

	run := exec.CommandContext(t.Context(), "go", "run", "-buildvcs=false", "-overlay", overlay, "./testdata/draw")
	run.Stderr = os.Stderr
	out, err := run.Output()
	require.NoError(t, err)
	for _, name := range names() {
		require.Contains(t, string(out), name+" = 1\n", "no seed makes this limit 1")
	}
	require.Contains(t, string(out), "twophase.Most is 2, and then 1000 again")
}
