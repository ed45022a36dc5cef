package gocmd_test

import (
	"context"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/gocmd"
)

func TestTheGivenEnvironmentWins(t *testing.T) {
	t.Setenv("GOOS", "darwin")
	out, err := gocmd.In(t.TempDir(), "GOOS=wasip1").Run(t.Context(), "env", "GOOS")
	require.NoError(t, err)
	assert.Equal(t, "wasip1\n", out)
}

func TestItRunsInItsFolder(t *testing.T) {
	dir := t.TempDir()
	_, err := gocmd.In(dir).Run(t.Context(), "mod", "init", "store")
	require.NoError(t, err)
	assert.FileExists(t, filepath.Join(dir, "go.mod"))
}

func TestAFailureQuotesTheComplaint(t *testing.T) {
	out, err := gocmd.In(".").Run(t.Context(), "bild")
	require.ErrorAs(t, err, new(*exec.ExitError))
	assert.Contains(t, out, "unknown command")
	assert.ErrorContains(t, err, out)
}

func TestAnInterruptIsTheError(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := gocmd.In(".").Run(ctx, "version")
	assert.ErrorIs(t, err, context.Canceled)
}
