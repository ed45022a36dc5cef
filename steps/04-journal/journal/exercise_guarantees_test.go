package journal_test

// These tests check what any correct journal must do. Each has a stricter counterpart that also checks
// how ours does it, and that is optional in exercise 4.9.

import (
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/04-journal/journal"
)

func TestOpenSyncsTheLastFileAndTheDirectory(t *testing.T) {
	for _, end := range []string{"", "torn"} {
		m, _ := several(t)
		last := m.files[m.last()]
		last.bytes = append(last.bytes, end...)
		m.calls = nil
		j, _, _ := open(t, m, small)
		afterCut := m.calls[slices.Index(m.calls, call{"truncate", m.last()})+1:]
		require.Contains(t, afterCut, call{"sync", m.last()}, "what Open has found or cut off may be only in the memory of the operating system: sync the last file")
		require.Contains(t, m.calls, call{"syncdir", ""}, "the names that Open has found may not be on the disk yet")
		require.Equal(t, j.Last(), j.Synced())
	}
}

func TestOpenRewritesWhatMayNeverHaveBeenSynced(t *testing.T) {
	const size, unsynced = 1000, 200
	m := newMemory()
	j, _, _ := open(t, m, journal.Config{})
	for range unsynced {
		appendEntries(t, j, strings.Repeat("x", size))
	}
	m.rewritten = nil
	open(t, m, journal.Config{})
	var rewritten int64
	for _, n := range m.rewritten {
		rewritten += n
	}
	require.GreaterOrEqual(t, rewritten, int64(size*unsynced), "Open must rewrite the entries that no frame says were synced: see disk.Rewriter")
	m.failOn(syscall.EIO, "rewrite")
	_, _, err := journal.Open(m, journal.Config{}, nil)
	require.ErrorIs(t, err, syscall.EIO)
}

func TestReadJumpsToItsFrame(t *testing.T) {
	m := newMemory()
	j, _, _ := open(t, m, journal.Config{SegmentSize: 64 << 20})
	for range 2000 {
		appendEntries(t, j, strings.Repeat("x", 4<<10))
	}
	m.read = 0
	got, err := list(j.Read(j.Last()))
	require.NoError(t, err)
	require.Len(t, got, 1)
	require.Less(t, m.read, 2<<20, "bytes read to return the last entry of 8 MB: Read must jump to its frame, or near it")
}

func TestNoFrameIsLargerThanMaxFrame(t *testing.T) {
	m := newMemory()
	j, _, _ := open(t, m, journal.Config{})
	half := strings.Repeat("x", journal.MaxFrame/2)
	_, err := tryAppend(j, half, half)
	require.Error(t, err, "Open would not trust a frame beyond MaxFrame, so Append must refuse it")
	require.NotErrorIs(t, err, journal.ErrFailed)
	require.Zero(t, j.Last())

	want := appendEntries(t, j, half, half[:len(half)-8])
	require.NoError(t, j.Sync())
	got, _, err := replay(m)
	require.NoError(t, err)
	require.True(t, slices.Equal(want, got), "the largest frame is there")
}
