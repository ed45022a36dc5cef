package journal_test

import (
	"fmt"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/04-journal/journal"
)

// inside returns the entries that the open journal says it holds.
func inside(t *testing.T, j *journal.Journal) []string {
	t.Helper()
	got, err := list(j.Read(j.First()))
	require.NoError(t, err)
	return got
}

func TestCutBackAtEveryIndex(t *testing.T) {
	whole, all := several(t)
	for last := 0; last <= len(all); last++ {
		for _, synced := range []bool{true, false} {
			m := whole.clone()
			j, _, _ := open(t, m, small)
			if !synced {
				appendEntries(t, j, "not synced", "and cut all the same")
			}
			require.NoError(t, j.CutBack(uint64(last)))
			want := all[:last:last]
			require.EqualValues(t, last, j.Last())
			require.Equal(t, j.Last(), j.Synced())
			require.Equal(t, want, inside(t, j))

			for i := range 4 { // across a few segments
				want = append(want, appendEntries(t, j, fmt.Sprint("after the cut ", i), "x")...)
				require.NoError(t, j.Sync())
			}
			require.Equal(t, want, inside(t, j))
			r := requireHolds(t, m, want)
			require.Nil(t, r.Torn)
		}
	}
}

func TestCutBackMakesSafeWhatItLeaves(t *testing.T) {
	m, want := several(t)
	j, _, _ := open(t, m, small)
	want = append(want, appendEntries(t, j, "not synced", "and cut in two")...)
	require.NoError(t, j.CutBack(j.Last()-1))
	require.Equal(t, j.Last(), j.Synced())
	require.Equal(t, want[:len(want)-1], inside(t, j))
	m.calls = nil
	require.NoError(t, j.Sync())
	require.Empty(t, m.calls)
}

func TestCutBackTwiceAndWithinWhatWasCutBefore(t *testing.T) {
	m, want := several(t)
	j, _, _ := open(t, m, small)
	for last := len(want) - 1; last >= 0; last -= 2 {
		require.NoError(t, j.CutBack(uint64(last)))
		require.Equal(t, want[:last], inside(t, j))
	}
}

func TestCutBackAboveTheEndDoesNothing(t *testing.T) {
	m, _ := several(t)
	j, _, _ := open(t, m, small)
	appendEntries(t, j, "not synced")
	m.calls = nil
	require.NoError(t, j.CutBack(j.Last()))
	require.NoError(t, j.CutBack(j.Last()+1))
	require.Empty(t, m.calls)
	require.Equal(t, j.Last()-1, j.Synced())
}

func TestCutBackBelowTheFirstIsRefused(t *testing.T) {
	m, want := several(t)
	j, _, _ := open(t, m, small)
	require.NoError(t, cutFront(j, j.Last()))
	first := j.First()
	require.ErrorContains(t, j.CutBack(first-2), fmt.Sprint(first))
	require.Equal(t, want[first-1:], inside(t, j), "nothing has happened")

	require.NoError(t, j.CutBack(first-1), "all of them, and no more")
	require.Equal(t, first, j.First())
	require.Equal(t, first-1, j.Last())
	want = appendEntries(t, j, "the next")
	got, _, err := replay(m)
	require.NoError(t, err)
	require.Equal(t, want, got)
	require.Contains(t, got[0], fmt.Sprint(first, ":"))
}

// In a file that CutBack has rewritten, damage can still be told from a torn end.
func TestWhatIsLeftAfterCutBackHasProofOfItsSync(t *testing.T) {
	m, _ := several(t)
	j, _, _ := open(t, m, small)
	require.NoError(t, j.CutBack(j.Last()-1))
	offsets := frames(m.files[m.last()].bytes)
	require.Greater(t, len(offsets), 2)
	for _, at := range offsets[:len(offsets)-1] {
		d := m.clone()
		d.files[m.last()].bytes[at+headerSize] ^= 1
		requireDamaged(t, d, m.last(), fmt.Sprint("frame at ", at))
	}
}

func TestCutFrontTakesWholeSegmentsOnly(t *testing.T) {
	whole, all := several(t)
	for before := 0; before <= len(all)+5; before++ {
		m := whole.clone()
		j, _, _ := open(t, m, small)
		require.NoError(t, cutFront(j, uint64(before)))
		require.LessOrEqual(t, int(j.First()), max(before, 1), "nothing from there on is gone")
		if len(m.files) > 1 {
			var second int
			_, err := fmt.Sscanf(m.names()[1], "%d", &second)
			require.NoError(t, err)
			require.Greater(t, second, before, "the first file has something that must stay")
		}
		want := append(all[j.First()-1:len(all):len(all)], appendEntries(t, j, "after the cut")...)
		require.Equal(t, want, inside(t, j))
		r := requireHolds(t, m, want)
		require.EqualValues(t, len(want), r.Entries)
	}
}

// The oldest file goes first, and its name is gone for good before the next file goes.
func TestCutFrontLeavesNoGapWhereverItStops(t *testing.T) {
	whole, all := several(t)
	segments := len(whole.files)
	for n := 1; n <= 2*(segments-1); n++ {
		m := whole.clone()
		j, _, _ := open(t, m, small)
		m.failAt(n, syscall.EIO)
		require.ErrorIs(t, cutFront(j, j.Last()), syscall.EIO)
		require.Less(t, segments-len(m.files), 1+n/2, "the name of a file was not synced before the next was removed")
		m.fail = nil
		got, _, err := replay(m)
		require.NoError(t, err)
		require.Equal(t, all[len(all)-len(got):], got)
	}
}

// Removing a few files per call keeps each call short. But if the files are so small that many are
// added between calls, CutFront must still keep up.
func TestCutFrontRemovesAFewFilesAtATime(t *testing.T) {
	t.Parallel()
	m := newMemory()
	j, _, _ := open(t, m, small)
	most := 0
	for i := range 3000 {
		for range 5 {
			appendEntries(t, j, strings.Repeat("x", 250))
		}
		require.NoError(t, j.Sync())
		before := len(m.files)
		more, err := j.CutFront(j.Last())
		require.NoError(t, err)
		require.LessOrEqual(t, before-len(m.files), 2+before/128, "call %d", i)
		require.Equal(t, more, len(m.files) > 1, "call %d", i)
		most = max(most, before)
	}
	require.Less(t, most, 1000)
	require.NoError(t, cutFront(j, j.Last()))
	require.Len(t, m.files, 1)
}
