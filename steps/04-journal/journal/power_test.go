package journal_test

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/04-journal/journal"
)

// fate is what a power failure does to all unsynced changes.
type fate struct{ names, bytes string }

var fates = []fate{
	{"lost", "lost"}, {"lost", "kept"},
	{"kept", "lost"}, {"kept", "kept"}, {"kept", "torn"},
	{"kept, but the oldest file that was removed is back", "kept"},
	{"kept, but the newest file that was removed is back", "kept"},
}

// after returns the disk as it is found when the power comes back.
func (m *memory) after(f fate) *memory {
	names := maps.Clone(m.files)
	removed := slices.DeleteFunc(slices.Sorted(maps.Keys(m.safeNames)), func(name string) bool {
		return names[name] != nil || strings.HasSuffix(name, ".new")
	})
	switch {
	case f.names == "lost":
		names = m.safeNames
	case len(removed) > 0 && strings.Contains(f.names, "oldest"):
		names[removed[0]] = m.safeNames[removed[0]]
	case len(removed) > 0 && strings.Contains(f.names, "newest"):
		names[removed[len(removed)-1]] = m.safeNames[removed[len(removed)-1]]
	}
	found := newMemory()
	for name, c := range names {
		safe := m.safeBytes[c]
		b := bytes.Clone(c.bytes)
		switch {
		case f.bytes == "lost":
			b = bytes.Clone(safe)
		case f.bytes == "torn" && len(b) > len(safe): // the end survives without the beginning
			clear(b[len(safe) : (len(safe)+len(b)+1)/2])
		}
		found.files[name] = &content{b}
	}
	return found
}

// watch simulates a power failure before every disk operation from now on, and calls check with each
// state that the disk might be in afterwards. It returns the number of operations.
func (m *memory) watch(check func(found *memory, what string)) (operations *int) {
	operations = new(int)
	m.fail = func(c call) error {
		*operations++
		for _, f := range fates {
			check(m.after(f), fmt.Sprintf("the power failed before %q %s; names that were not synced are %s, and bytes %s", c.op, c.name, f.names, f.bytes))
		}
		return nil
	}
	return operations
}

// newFragile returns a disk that tracks what was synced, so that it can simulate a power failure.
func newFragile() *memory {
	m := newMemory()
	m.safeNames, m.safeBytes = map[string]*content{}, map[*content][]byte{}
	return m
}

// requireSurvives runs the steps. It checks that a power failure at any moment leaves all
// synced entries, and perhaps some later ones.
func requireSurvives(t *testing.T, c journal.Config, steps int, step func(m *model, i int) error) {
	t.Helper()
	d, m := newFragile(), &model{}
	m.Journal, _, _ = open(t, d, c)
	operations := d.watch(func(d *memory, what string) {
		found := []string{}
		j, _, err := journal.Open(d, small, keep(&found))
		require.NoError(t, err, what)
		first, last := int(j.First()), int(j.Last())
		require.GreaterOrEqual(t, last, m.synced, "%s: entries that were synced are gone", what)
		require.LessOrEqual(t, last, len(m.maybe), what)
		require.Equal(t, m.maybe[first-1:last], found, what)
	})
	for i := range steps {
		require.NoError(t, step(m, i))
	}
	require.Greater(t, *operations, steps)
}

func TestThePowerMayFailBeforeEveryOperation(t *testing.T) {
	t.Run("appending", func(t *testing.T) {
		requireSurvives(t, small, 40, func(m *model, i int) error {
			if i%3 == 2 {
				return m.sync()
			}
			return m.append(i)
		})
	})
	t.Run("cutting", func(t *testing.T) {
		requireSurvives(t, small, 80, (*model).step)
		requireSurvives(t, large, 80, (*model).step) // so that cuts fall within a file
	})
	t.Run("restarting", func(t *testing.T) {
		m := newFragile()
		j, _, _ := open(t, m, small)
		var all []string
		for range 9 {
			all = append(all, appendEntries(t, j, "an entry that is long enough to fill a file soon")...)
			require.NoError(t, j.Sync())
		}
		operations := m.watch(func(d *memory, what string) {
			got, _, err := replay(d)
			require.NoError(t, err, what)
			require.Equal(t, all[:len(got)], got, what)
		})
		require.NoError(t, j.Restart(100))
		require.Greater(t, *operations, 9)
		m.fail = nil
		require.EqualValues(t, 100, j.First())
		want := appendEntries(t, j, "the next")
		require.Equal(t, []string{"100:the next"}, want)
		requireHolds(t, m, want)
	})
}
