package store_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/store"
)

// Both fixtures are disks of n2. In deb6f12 it leads, and its epoch file names no owner. In owner
// it follows n3, and the file names it.
func TestACopyOfAnotherNodesDirectoryIsRefusedUntilItsEpochFileIsRemoved(t *testing.T) {
	for _, fixture := range []string{"deb6f12", "owner"} {
		t.Run(fixture, func(t *testing.T) {
			dir := t.TempDir()
			require.NoError(t, os.CopyFS(dir, os.DirFS(filepath.Join("testdata/released", fixture))))
			open := func(self node.ID) (*store.Node, error) {
				d, err := disk.OpenDir(dir)
				require.NoError(t, err)
				return store.Open(store.Config{Self: self, SegmentSize: 1 << 10}, node.NewLoop(), d)
			}

			_, err := open(3)
			require.ErrorContains(t, err, "belongs to n2, not to n3")
			require.ErrorContains(t, err, `remove the file "epoch"`)

			own, err := open(2)
			require.NoError(t, err, "the refusal has done no harm")
			require.Equal(t, "12@2.n2", own.Log.At(12).String())
			require.NoError(t, own.Close())

			require.NoError(t, os.Remove(filepath.Join(dir, "epoch")))
			seeded, err := open(3)
			require.NoError(t, err)
			require.False(t, seeded.Leads)
			require.NotEqual(t, own.Disk, seeded.Disk)
			require.Equal(t, "12@2.n2", seeded.Log.At(12).String())
			turn(t, seeded)
			require.NoError(t, seeded.Close())

			_, err = open(2)
			require.ErrorContains(t, err, "belongs to n3, not to n2")
		})
	}
}
