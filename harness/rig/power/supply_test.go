//go:build linux

package power

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/testdir"
)

// files maps the names in a directory to their contents.
type files = map[string]string

// newSupply returns a supply for a new directory, in which the file a safely holds "old".
func newSupply(t *testing.T, onStall func()) (s *Supply, dir string) {
	dir = t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "a"), []byte("old"), 0o600))
	s, err := New(dir, onStall)
	require.NoError(t, err)
	return s, dir
}

// runScript carries out a script and tells s what the kernel would. It reports whether every sync has ended.
func runScript(t *testing.T, s *Supply, dir, script string) bool {
	write := func(path, text string, flag int) {
		if flag&os.O_SYNC != 0 {
			s.noteSyncWrites()
		}
		f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|flag, 0o600)
		require.NoError(t, err)
		_, err = f.WriteString(text)
		require.NoError(t, err)
		require.NoError(t, f.Close())
	}
	flags := map[string]int{"append": os.O_APPEND, "overwrite": os.O_TRUNC, "patch": 0, "through": os.O_APPEND | os.O_SYNC}

	for step := range strings.SplitSeq(script, "; ") {
		words := strings.Fields(step)
		path := filepath.Join(dir, words[1])
		switch words[0] {
		case "sync":
			if s.beforeSync(path) == held {
				return false
			}
		case "rename":
			require.NoError(t, os.Rename(path, filepath.Join(dir, words[2])))
		case "remove":
			require.NoError(t, os.Remove(path))
		default:
			require.Contains(t, flags, words[0])
			write(path, words[2], flags[words[0]])
		}
	}
	return true
}

func TestOnlyWhatWasSyncedIsLeft(t *testing.T) {
	for _, c := range []struct {
		script string
		want   files
		loss   string
	}{
		{"append a x; sync a", files{"a": "oldx"}, ""},
		{"append a x; sync a; append a yz", files{"a": "oldx"}, "a has lost its last 2 bytes"},
		{"append a x; sync .", files{"a": "old"}, "a has lost its last 1 bytes"},
		{"patch a x", files{"a": "old"}, "a has lost its changes"},
		{"through a x", files{"a": "oldx"}, ""},
		{"overwrite a x", files{"a": ""}, "a is empty: it was overwritten"},
		{"overwrite a oldx", files{"a": ""}, "a is empty: it was overwritten"},
		{"overwrite a x; sync a; append a y", files{"a": "x"}, "a has lost its last 1 bytes"},
		{"overwrite a x; sync a", files{"a": "x"}, ""},
		{"append b x; sync b", files{"a": "old"}, "b is gone"},
		{"append b x; sync b; sync .", files{"a": "old", "b": "x"}, ""},
		{"remove a", files{"a": "old"}, "a is back"},
		{"remove a; sync .", files{}, ""},
		{"append b x; rename b a", files{"a": ""}, "a is empty: its name"},
		{"append b x; rename b a; sync .", files{"a": ""}, "a is empty: its name"},
		{"append b x; sync b; rename b a", files{"a": "old"}, "a is the earlier file"},
		{"append b x; sync b; rename b a; sync .", files{"a": "x"}, ""},
		{"through b x; rename b a; sync .", files{"a": "x"}, ""},
		// A log is rotated. The new file cannot have the name unless the old one has its new name.
		{"rename a b; append a x", files{"a": "old"}, "a is the earlier file"},
		{"rename a 0; append a x", files{"a": "old"}, "a is the earlier file"},
		{"rename a b; append a x; sync .", files{"a": "", "b": "old"}, "a is empty: its name"},
	} {
		t.Run(c.script, func(t *testing.T) {
			s, dir := newSupply(t, nil)
			require.True(t, runScript(t, s, dir, c.script))
			losses := cutPower(t, s)

			assert.Equal(t, c.want, testdir.Files(t, dir))
			assert.Equal(t, c.loss == "", len(losses) == 0, "%q", losses)
			assert.Contains(t, fmt.Sprint(losses), c.loss)
		})
	}
}

func TestAnAppendCanBeLeftInPart(t *testing.T) {
	long := strings.Repeat("x", 600)
	for _, c := range []struct {
		how          Ending
		script, want string
	}{
		{WritesTorn, "append a wxyz", "oldwx"},
		{WritesBlank, "append a wxyz", "old\x00\x00\x00\x00"},
		{WritesBlank, "append a " + long, "old" + strings.Repeat("\x00", 508)},
		{WritesHoled, "append a wxyz", "oldwx"},
		{WritesHoled, "append a " + long, "old" + strings.Repeat("\x00", 509) + long[509:]},
		{WritesTorn, "patch a " + long, "old"},
		{WritesHoled, "append a wxyz; sync a", "oldwxyz"},
	} {
		s, dir := newSupply(t, nil)
		runScript(t, s, dir, c.script)
		s.EndWith(c.how)
		cutPower(t, s)
		assert.Equal(t, files{"a": c.want}, testdir.Files(t, dir), "%.20s", c.script)
	}
}

func TestWhatIsNotSyncedStaysSoAfterAPlainKill(t *testing.T) {
	for _, c := range []struct {
		before, after string
		want          files
	}{
		{"append a x", "sync .", files{"a": "old"}},
		{"append a x", "sync a", files{"a": "oldx"}},
		{"append a x; sync a", "overwrite a y", files{"a": ""}},
		{"overwrite a x", "sync .", files{"a": ""}},
		{"append b x", "sync b", files{"a": "old"}},
		{"append b x; sync b; rename b a", "sync a", files{"a": "old"}},
		{"append b x; sync b; rename b a", "sync .", files{"a": "x"}},
	} {
		t.Run(c.before+"; kill; "+c.after, func(t *testing.T) {
			s, dir := newSupply(t, nil)
			runScript(t, s, dir, c.before)
			written := testdir.Files(t, dir)
			s.EndWith(PowerStaysOn)
			cutPower(t, s)
			require.Equal(t, written, testdir.Files(t, dir))

			s, err := New(dir, nil)
			require.NoError(t, err)
			runScript(t, s, dir, c.after)
			cutPower(t, s)
			assert.Equal(t, c.want, testdir.Files(t, dir))
		})
	}
}

func TestAFileMayBeSyncedUnderANameOutsideTheDirectory(t *testing.T) {
	s, dir := newSupply(t, nil)
	runScript(t, s, dir, "append ../b x; sync ../b; rename ../b a; sync .")
	cutPower(t, s)
	assert.Equal(t, files{"a": "x"}, testdir.Files(t, dir))
}

func TestASyncOfEverythingSavesNamesAndContents(t *testing.T) {
	s, dir := newSupply(t, nil)
	runScript(t, s, dir, "append b x; remove a")
	require.True(t, s.beforeSyncAll())
	cutPower(t, s)
	assert.Equal(t, files{"b": "x"}, testdir.Files(t, dir))
}

func TestAStalledDiskEndsNoSync(t *testing.T) {
	stalls := 0
	s, dir := newSupply(t, func() { stalls++ })
	s.Stall(NextSync)
	assert.Equal(t, carriedOut, s.beforeSync(t.TempDir()), "another directory is on another disk")
	assert.False(t, runScript(t, s, dir, "append a x; sync a"))
	assert.False(t, s.beforeSyncAll())
	assert.Equal(t, 1, stalls)

	cutPower(t, s)
	assert.Equal(t, files{"a": "old"}, testdir.Files(t, dir))
}

func TestARiskySyncIsOneThatCouldEmptyAFile(t *testing.T) {
	s, dir := newSupply(t, func() {})
	s.Stall(RiskySync)
	assert.True(t, runScript(t, s, dir, "append a x; sync a; append b y; sync b; rename b a; sync ."))
	assert.False(t, runScript(t, s, dir, "overwrite a z; sync a"))
}

func TestASupplyThatMissedACallChangesNothing(t *testing.T) {
	s, dir := newSupply(t, nil)
	runScript(t, s, dir, "append a x")
	s.noteError(os.ErrPermission)
	_, err := s.CutPower()
	assert.ErrorIs(t, err, os.ErrPermission)
	assert.Equal(t, files{"a": "oldx"}, testdir.Files(t, dir))
}

func TestAFileWithHolesComesBackAsItWas(t *testing.T) {
	s, dir := newSupply(t, nil)
	path := filepath.Join(dir, "a")
	require.NoError(t, os.Truncate(path, 1<<20))
	runScript(t, s, dir, "append a x")
	require.NoError(t, os.Truncate(path, 2<<20))
	want := testdir.Files(t, dir)
	runScript(t, s, dir, "sync a; append a y")

	cutPower(t, s)
	assert.True(t, want["a"] == testdir.Files(t, dir)["a"], "the contents differ")
	info, err := os.Stat(path)
	require.NoError(t, err)
	assert.Equal(t, os.FileMode(0o600), info.Mode())
}

func cutPower(t *testing.T, s *Supply) []Loss {
	t.Helper()
	losses, err := s.CutPower()
	require.NoError(t, err)
	return losses
}
