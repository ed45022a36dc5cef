package lab_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab"
)

func TestWipeDeletesTheDataOfThatNodeOnly(t *testing.T) {
	dir := t.TempDir()
	d := start(t, lab.Config{}, dir)
	data := func(node string) string { return filepath.Join(dir, node, "data") }
	for _, node := range []string{"n1", "n2"} {
		require.NoError(t, os.MkdirAll(filepath.Dir(data(node)), 0o755))
		require.NoError(t, os.WriteFile(data(node), []byte("a seat"), 0o644))
	}

	require.Contains(t, d.says("kill 1", "wipe 1"), "n1 is down\nn1 has an empty disk\n")
	require.NoFileExists(t, data("n1"))
	require.FileExists(t, data("n2"))
}
