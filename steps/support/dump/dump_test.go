package dump_test

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/support/dump"
	"zeyrho/steps/support/saved"
)

var update = flag.Bool("update", false, "write what the tests get into testdata")

// written returns a directory with a copy of a journal that was written long ago.
func written(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("../../04-journal/journal/testdata/written")))
	return dir
}

func show(t *testing.T, dir string) (string, error) {
	t.Helper()
	d, err := disk.OpenDir(dir)
	require.NoError(t, err)
	return showDisk(d)
}

func showDisk(d disk.Disk) (string, error) {
	var text strings.Builder
	err := dump.Journal(&text, d, func(_ uint64, data []byte) string { return fmt.Sprintf("%q", data) })
	return text.String(), err
}

func requireGolden(t *testing.T, name, got string) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if *update {
		require.NoError(t, os.WriteFile(path, []byte(got), 0o644))
	}
	want, err := saved.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, string(want), got)
}

func TestADumpShowsEveryFrame(t *testing.T) {
	text, err := show(t, written(t))
	require.NoError(t, err)
	requireGolden(t, "whole.txt", text)
}

func TestADumpSaysWhatIsBadAndGoesOn(t *testing.T) {
	dir := written(t)
	change := func(first int, f func([]byte) []byte) {
		path := filepath.Join(dir, fmt.Sprintf("%020d.journal", first))
		b, _ := os.ReadFile(path)
		require.NoError(t, os.WriteFile(path, f(b), 0o644))
	}
	change(1, func(b []byte) []byte { b[100] ^= 1; return b })
	change(7, func(b []byte) []byte { return b[:len(b)-1] })
	change(50, func([]byte) []byte { return []byte("not a journal") })
	require.NoError(t, os.WriteFile(filepath.Join(dir, "notes.txt"), []byte("mine"), 0o644))
	text, err := show(t, dir)
	require.ErrorIs(t, err, dump.ErrBad)
	requireGolden(t, "damaged.txt", text)
}

func TestADumpShowsTheFrameThatProvesABadFrameWasSynced(t *testing.T) {
	dir := written(t)
	path := filepath.Join(dir, "00000000000000000001.journal")
	b, err := os.ReadFile(path)
	require.NoError(t, err)
	b[65] ^= 1 // damage the first frame; the next two were written after it was synced
	require.NoError(t, os.WriteFile(path, b, 0o644))
	text, err := show(t, dir)
	require.ErrorIs(t, err, dump.ErrBad)
	require.Contains(t, text, "offset 68: a later frame, written when entry 1 was synced")
}

func TestADumpOfNothingSaysSo(t *testing.T) {
	text, err := show(t, t.TempDir())
	require.ErrorIs(t, err, dump.ErrNone)
	require.Empty(t, text)
}

// broken is a disk whose files cannot be read, or cannot be listed.
type broken struct {
	disk.Disk
	list, open error
}

func (b broken) List() ([]string, error)        { return []string{"00000000000000000001.journal"}, b.list }
func (b broken) Open(string) (disk.File, error) { return unreadable{}, b.open }

type unreadable struct{ disk.File }

var errBroken = errors.New("broken")

func (unreadable) ReadAt([]byte, int64) (int, error) { return 0, errBroken }
func (unreadable) Close() error                      { return nil }

func TestADumpFailsAsTheDiskDoes(t *testing.T) {
	for _, d := range []broken{{list: errBroken}, {open: errBroken}, {}} {
		_, err := showDisk(d)
		require.ErrorIs(t, err, errBroken)
	}
}
