package journal_test

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/04-journal/journal"
)

// requireFailed checks that a journal has failed for good: it writes nothing more and does
// not even call the disk.
func requireFailed(t *testing.T, m *memory, j *journal.Journal) {
	t.Helper()
	m.calls, m.fail = nil, nil
	_, err := tryAppend(j, "too late")
	require.ErrorIs(t, err, journal.ErrFailed)
	require.ErrorIs(t, j.Sync(), journal.ErrFailed)
	require.ErrorIs(t, cutFront(j, j.Last()), journal.ErrFailed)
	require.ErrorIs(t, j.CutBack(j.First()), journal.ErrFailed)
	require.Empty(t, m.calls)
}

func TestAFailedAppendIsUndoneAndTheJournalGoesOn(t *testing.T) {
	for _, synced := range []bool{true, false} {
		m, want := several(t)
		j, _, _ := open(t, m, journal.Config{ID: small.ID})
		want = append(want, appendEntries(t, j, "before")...)
		if synced {
			require.NoError(t, j.Sync())
		}
		before := m.bytes()
		m.failOn(syscall.ENOSPC, "append")
		for range 2 {
			_, err := tryAppend(j, "no room", "for these")
			require.ErrorIs(t, err, syscall.ENOSPC)
			require.NotErrorIs(t, err, journal.ErrFailed)
			require.Equal(t, len(before[m.last()]), len(m.files[m.last()].bytes), "something of the frame is still in the file")
			require.ErrorContains(t, err, m.last())
		}
		require.Equal(t, before, m.bytes())
		require.Equal(t, j.Last(), j.Synced(), "undoing the Append synced the file, so Synced() must be Last()")

		m.fail = nil
		want = append(want, appendEntries(t, j, "there is room again")...)
		require.NoError(t, j.Sync())
		r := requireHolds(t, m, want)
		require.Nil(t, r.Torn)
	}
}

func TestAnAppendThatCannotBeUndoneIsTheEnd(t *testing.T) {
	for _, undo := range []string{"truncate", "sync"} {
		m, want := several(t)
		j, _, _ := open(t, m, journal.Config{ID: small.ID})
		m.failOn(syscall.EIO, "append", undo)
		_, err := tryAppend(j, "lost")
		require.ErrorIs(t, err, journal.ErrFailed)
		require.ErrorIs(t, err, syscall.EIO)
		requireFailed(t, m, j)
		requireHolds(t, m, want)
	}
}

func TestAFailedSyncIsTheEndAndNobodyAsksAgain(t *testing.T) {
	m, want := several(t)
	j, _, _ := open(t, m, journal.Config{ID: small.ID})
	want = append(want, appendEntries(t, j, "who knows")...)
	m.failOn(syscall.EIO, "sync")
	err := j.Sync()
	require.ErrorIs(t, err, journal.ErrFailed)
	require.ErrorIs(t, err, syscall.EIO)
	require.ErrorContains(t, err, m.last())
	require.Equal(t, j.Last()-1, j.Synced())
	requireFailed(t, m, j)
	got, _, err := replay(m)
	require.NoError(t, err)
	require.Equal(t, want, got, "this disk has lost nothing")
}

// filled returns a journal whose next append starts a new segment.
func filled(t *testing.T) (m *memory, j *journal.Journal, entries []string) {
	t.Helper()
	m = newMemory()
	j, _, _ = open(t, m, small)
	entries = appendEntries(t, j, strings.Repeat("x", 250))
	return m, j, entries
}

func TestASegmentThatCannotBeBegunYetIsBegunLater(t *testing.T) {
	for _, op := range []string{"create", "append"} {
		m, j, want := filled(t)
		m.failOn(syscall.ENOSPC, op)
		for range 2 {
			_, err := tryAppend(j, "no room")
			require.ErrorIs(t, err, syscall.ENOSPC, op)
			require.NotErrorIs(t, err, journal.ErrFailed, op)
		}
		m.fail = nil
		want = append(want, appendEntries(t, j, "there is room again")...)
		require.Equal(t, []string{name(1), name(2)}, m.names())
		requireHolds(t, m, want)
	}
}

// If starting a segment fails at or after the rename, the new segment may or may not exist after a crash.
// Appending to the old segment could then give two files the same indexes, so the journal must fail.
func TestASegmentThatMayHaveBegunIsTheEnd(t *testing.T) {
	for _, op := range []string{"sync", "rename", "syncdir", "open"} {
		m, j, want := filled(t)
		m.failOn(syscall.EIO, op)
		_, err := tryAppend(j, "lost")
		require.ErrorIs(t, err, journal.ErrFailed, op)
		require.ErrorIs(t, err, syscall.EIO, op)
		requireFailed(t, m, j)
		got, _, err := replay(m)
		require.NoError(t, err, op)
		require.Equal(t, want, got, op)
	}
}

// model pairs a journal with the list of entries that it should hold.
type model struct {
	*journal.Journal
	entries []string // all entries from entry 1 on, including any that were cut from the front
	synced  int      // how many of the entries are durable
	maybe   []string // what may be there if the journal has failed
}

// step does one thing to both the journal and the list. It returns the journal's error, if
// any.
func (m *model) step(i int) error {
	switch last := int(m.Last()); {
	case i%11 == 10:
		to := last - 3 - i%2 // within a frame, and between two
		m.maybe = slices.Clone(m.entries)
		m.synced = min(m.synced, to)
		if err := m.CutBack(uint64(to)); err != nil {
			return err
		}
		m.entries, m.synced = m.entries[:to:to], to
	case i%13 == 12:
		m.maybe = m.entries
		return cutFront(m.Journal, uint64(last-5))
	case i%3 == 2:
		return m.sync()
	default:
		return m.append(i)
	}
	return nil
}

func (m *model) sync() error {
	m.maybe = m.entries
	err := m.Sync()
	if err == nil {
		m.synced = len(m.entries)
	}
	return err
}

func (m *model) append(i int) error {
	texts := []string{fmt.Sprintf("entry of step %d, %s", i, strings.Repeat(".", i%7*10)), "and another"}
	m.maybe = slices.Clone(m.entries)
	for _, text := range texts {
		m.maybe = append(m.maybe, fmt.Sprintf("%d:%s", len(m.maybe)+1, text))
	}
	_, err := tryAppend(m.Journal, texts...)
	if err == nil {
		m.entries = m.maybe
	}
	return err
}

// Each disk call in a journal's long life is made to fail once. Then either nothing has
// happened and the journal carries on, or it has failed for good. Either way, the next Open
// finds what the journal promised.
func TestWhicheverCallFailsTheJournalKeepsItsWord(t *testing.T) {
	const steps = 60
	ends, goesOn := 0, 0
	for n := 1; ; n++ {
		d := newMemory()
		j, _, _ := open(t, d, small)
		m := &model{Journal: j}
		count := d.failAt(n, syscall.EIO)
		var failed error
		for i := 0; i < steps && failed == nil; i++ {
			if err := m.step(i); errors.Is(err, journal.ErrFailed) {
				failed = err
				ends++
			} else if err != nil {
				require.ErrorIs(t, err, syscall.EIO)
				goesOn++
			}
		}
		require.NotEmpty(t, d.calls)
		what := fmt.Sprintf("call %d, %v: %v", n, d.calls[min(n, len(d.calls))-1], failed)
		requireKept(t, d, m, failed, what)
		if *count < n {
			break
		}
	}
	require.Greater(t, ends, 50)
	require.Greater(t, goesOn, 50)
}

func requireKept(t *testing.T, d *memory, m *model, failed error, what string) {
	t.Helper()
	if failed != nil {
		requireFailed(t, d, m.Journal)
	}
	d.fail = nil
	got := []string{}
	j, _, err := journal.Open(d, small, keep(&got))
	require.NoError(t, err, what)
	first := int(j.First()) - 1
	if failed == nil {
		require.Equal(t, m.entries[first:], got, what)
		return
	}
	require.GreaterOrEqual(t, int(j.Last()), m.synced, what)
	require.LessOrEqual(t, int(j.Last()), len(m.maybe), what)
	require.Equal(t, m.maybe[first:j.Last()], got, what)
}

func TestACutFrontThatFailedCanBeTriedAgain(t *testing.T) {
	m, want := several(t)
	j, _, _ := open(t, m, small)
	m.failOn(fs.ErrPermission, "remove")
	require.ErrorIs(t, cutFront(j, j.Last()), fs.ErrPermission)
	require.EqualValues(t, 1, j.First())
	m.fail = nil
	require.NoError(t, cutFront(j, j.Last()))
	require.Greater(t, int(j.First()), 1)
	requireHolds(t, m, want[j.First()-1:])
}

func TestAFileThatSomebodyHasChangedIsTheEnd(t *testing.T) {
	for what, change := range map[string]func([]byte) []byte{
		"cut to nothing":              func([]byte) []byte { return nil },
		"cut short":                   func(b []byte) []byte { return b[:len(b)-1] },
		"replaced by a longer backup": func(b []byte) []byte { return append(b, b...) },
	} {
		m, _ := several(t)
		j, _, _ := open(t, m, journal.Config{ID: small.ID})
		last := m.files[m.last()]
		last.bytes = change(last.bytes)
		found := string(last.bytes)
		_, err := tryAppend(j, "lost")
		require.ErrorIs(t, err, journal.ErrFailed, what)
		require.ErrorContains(t, err, m.last(), what)
		require.Equal(t, found, string(last.bytes), "%s: nothing is written to it", what)
		requireFailed(t, m, j)

		m, _ = several(t)
		j, _, _ = open(t, m, journal.Config{ID: small.ID})
		_, err = tryAppend(j, "not safe yet")
		require.NoError(t, err)
		last = m.files[m.last()]
		last.bytes = change(last.bytes)
		require.ErrorIs(t, j.Sync(), journal.ErrFailed, "%s: before the sync", what)
		requireFailed(t, m, j)
	}
}
