package durable_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/durable"
	"zeyrho/steps/04-journal/journal"
)

const firstFile = "00000000000000000001.journal"

// openLazy opens the store in dir, which syncs only when it is closed.
func openLazy(t *testing.T, dir string) (*durable.Store, error) {
	d, err := disk.OpenDir(dir)
	require.NoError(t, err)
	e, err := durable.OpenEngine(d, durable.Config{Lazy: true})
	if err != nil {
		return nil, err
	}
	return durable.NewStore(e, durable.StoreConfig{SyncEvery: -1}), nil
}

func TestDamageInALazyLogThatWasClosedIsNotTakenForATornEnd(t *testing.T) {
	closed, killed := t.TempDir(), t.TempDir()
	s, err := openLazy(t, closed)
	require.NoError(t, err)
	for i := range 10 {
		put(t, s, "k", fmt.Sprint("value ", i))
	}
	require.NoError(t, os.CopyFS(killed, os.DirFS(closed)))
	require.NoError(t, s.Close())
	requireDamageIsRefused(t, closed)

	s, err = openLazy(t, killed)
	require.NoError(t, err)
	require.NoError(t, s.Close())
	requireDamageIsRefused(t, killed)
}

// requireDamageIsRefused changes a byte of an early put, and checks that the store then cuts nothing off.
func requireDamageIsRefused(t *testing.T, dir string) {
	path := filepath.Join(dir, firstFile)
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	damaged := bytes.Replace(text, []byte("value 2"), []byte("valuX 2"), 1)
	require.NoError(t, os.WriteFile(path, damaged, 0o644))

	_, err = openLazy(t, dir)
	require.ErrorIs(t, err, journal.ErrDamaged)
	text, err = os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, damaged, text)
}

// The file in testdata has a frame without entries after each of two runs with -sync never.
func TestALogGoesOnAfterAFrameWithoutEntries(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("testdata/closed-lazily")))
	for _, key := range []string{"e", "f"} {
		s, err := openLazy(t, dir)
		require.NoError(t, err)
		put(t, s, key, "new")
		require.NoError(t, s.Close())
	}

	s, err := openLazy(t, dir)
	require.NoError(t, err)
	requireKeys(t, s, "a", "b", "c", "d", "e", "f")
	require.NoError(t, s.Close())
}
