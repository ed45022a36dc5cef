package store_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/store"
)

// The fixture is a leader's backup. It was started once, and stopped before it had heard from the others.
func TestAStoredNodeRemembersThatItWasRestored(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("testdata/released/restored")))
	d, err := disk.OpenDir(dir)
	require.NoError(t, err)

	n, err := store.Open(store.Config{Self: 1}, node.NewLoop(), d)
	require.NoError(t, err)
	defer n.Close()
	require.True(t, n.Restored())
	require.False(t, n.Leads)
	require.Equal(t, "3@1.n1", n.Log.Last().String())
}
