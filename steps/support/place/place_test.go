package place_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/support/place"
)

func TestDataLieWhereTheSystemLeavesThemAlone(t *testing.T) {
	state, temporary := t.TempDir(), t.TempDir()
	t.Setenv("XDG_STATE_HOME", state)
	t.Setenv("TMPDIR", temporary)
	path, note := place.Default("02", ".kv")
	require.Equal(t, filepath.Join(state, "zeyrho", "02.kv"), path)
	require.Empty(t, note)

	old := filepath.Join(temporary, fmt.Sprintf("zeyrho-02-%d.kv", os.Getuid()))
	require.NoError(t, os.WriteFile(old, nil, 0o644))
	found, note := place.Default("02", ".kv")
	require.Equal(t, old, found, "a file left by an earlier edition is opened")
	require.Contains(t, note, path, "the note says how to keep it")

	require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
	require.NoError(t, os.WriteFile(path, nil, 0o644))
	found, _ = place.Default("02", ".kv")
	require.Equal(t, path, found, "the new place wins if both exist")
}
