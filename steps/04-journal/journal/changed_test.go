package journal_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/journal"
)

// After a failed sync, the bytes exist only in the memory of the operating system. It may
// drop them at any moment, even after Open has read an entry and before it returns.
func TestWhatIsGoneBeforeOpenReturnsIsNotBuiltOn(t *testing.T) {
	dir := t.TempDir()
	d, err := disk.OpenDir(dir)
	require.NoError(t, err)
	j, _, err := journal.Open(d, journal.Config{}, nil)
	require.NoError(t, err)
	for _, text := range []string{"one", "two", "three"} {
		require.NoError(t, j.Append([]byte(text)))
		require.NoError(t, j.Sync())
	}
	require.NoError(t, j.Close())
	file := filepath.Join(dir, "00000000000000000001.journal")
	info, err := os.Stat(file)
	require.NoError(t, err)

	drop := func(e journal.Entry) error {
		if e.Index < 3 {
			return nil
		}
		f, err := os.OpenFile(file, os.O_WRONLY, 0)
		require.NoError(t, err)
		defer f.Close()
		_, err = f.WriteAt(make([]byte, 30), info.Size()-30)
		return err
	}
	_, _, err = journal.Open(d, journal.Config{}, drop)
	require.ErrorContains(t, err, filepath.Base(file), "the end changed while Open was replaying it: Open must reread whatever it rewrites")
	j, found, err := journal.Open(d, journal.Config{}, nil)
	require.NoError(t, err)
	require.EqualValues(t, 2, found.Entries, "the lost entry was never acknowledged")
	require.NoError(t, j.Close())
}
