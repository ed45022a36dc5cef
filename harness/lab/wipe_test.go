package lab_test

import (
	"os"
	"path/filepath"
	"strings"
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

func TestWipeWarnsOfTheForgottenFenceUntilANewDiskLosesItsVote(t *testing.T) {
	for level, warns := range map[lab.Level]bool{lab.Promotes: true, lab.Adds: true, lab.Elects: false} {
		d := start(t, lab.Config{Level: level}, t.TempDir(), "-say", `{"id":"ID","role":"leader","synced":1}`)
		said := d.says("kill 2", "wipe 2")
		require.Contains(t, said, "n2 has an empty disk\n")
		require.Equal(t, warns, strings.Contains(said, "n2 has also forgotten its fence"), said)
	}
}
