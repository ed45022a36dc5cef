package fresh_test

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/fresh"
	"zeyrho/steps/04-journal/disk"
)

// home gives the steps an empty place for their data, and returns it.
func home(t *testing.T) string {
	state, temporary := t.TempDir(), t.TempDir()
	t.Setenv("XDG_STATE_HOME", state)
	t.Setenv("TMPDIR", temporary)
	return filepath.Join(state, "zeyrho")
}

func mkdir(t *testing.T, elements ...string) string {
	path := filepath.Join(elements...)
	require.NoError(t, os.MkdirAll(path, 0o700))
	return path
}

func TestOnlyTheStepsOwnDataIsRemoved(t *testing.T) {
	names := []string{"03", "07", "07-backup", "07.old", "08", "08-a", "08-a-backup", "08-b"}
	for _, c := range []struct{ step, group, removed string }{
		{"03", "", ""},
		{"07", "", "07"},
		{"08", "", "08"},
		{"08", "a", "08-a"},
	} {
		dir := home(t)
		for _, name := range names {
			mkdir(t, dir, name, "n1")
		}
		require.NoError(t, fresh.Remove(c.step, c.group, "", io.Discard))
		for _, name := range names {
			_, err := os.Stat(filepath.Join(dir, name, "n1"))
			assert.Equal(t, name == c.removed, err != nil, "step %s, group %q: %s", c.step, c.group, name)
		}
	}
}

func TestAGroupThatCannotRunRemovesNothing(t *testing.T) {
	backup := mkdir(t, home(t), "08-backup")
	assert.ErrorContains(t, fresh.Remove("08", "backup", "", io.Discard), "GROUP=a and GROUP=b")
	assert.DirExists(t, backup)
}

func TestTheStepDoesNotFallBackOnOlderData(t *testing.T) {
	usual := mkdir(t, home(t), "04")
	older := mkdir(t, os.TempDir(), fmt.Sprintf("zeyrho-04-%d", os.Getuid()))
	var said strings.Builder
	require.NoError(t, fresh.Remove("04", "", "", &said))
	assert.Equal(t, "removed: "+usual+"\nremoved: "+older+"\n", said.String())
	assert.NoDirExists(t, usual)
	assert.NoDirExists(t, older)
}

func TestALockedDirectoryKeepsAllItsData(t *testing.T) {
	for _, locked := range []string{"07", "07/n2"} {
		dir := home(t)
		other := mkdir(t, dir, "07/n1")
		d, err := disk.OpenDir(mkdir(t, dir, locked))
		require.NoError(t, err)
		lock, err := d.Lock()
		require.NoError(t, err)

		assert.ErrorContains(t, fresh.Remove("07", "", "", io.Discard), "stop it first", locked)
		assert.DirExists(t, other)

		require.NoError(t, lock.Close())
		require.NoError(t, fresh.Remove("07", "", "", io.Discard))
		assert.NoDirExists(t, other)
	}
}

func TestARunningStepKeepsItsData(t *testing.T) {
	programs := t.TempDir()
	said, err := exec.Command("go", "build", "-o", programs, "zeyrho/steps/02-concurrency", "zeyrho/steps/04-journal").CombinedOutput()
	require.NoError(t, err, "%s", said)

	for program, data := range map[string]string{"02-concurrency": "02.kv", "04-journal": "04"} {
		path := filepath.Join(home(t), data)
		shell := exec.CommandContext(t.Context(), filepath.Join(programs, program))
		typed, err := shell.StdinPipe()
		require.NoError(t, err)
		answers, err := shell.StdoutPipe()
		require.NoError(t, err)
		require.NoError(t, shell.Start())
		fmt.Fprintln(typed, "put alice 1")
		answer, err := bufio.NewReader(answers).ReadString('\n')
		require.NoError(t, err)
		require.Contains(t, answer, "ok")

		assert.ErrorContains(t, fresh.Remove(program[:2], "", "", io.Discard), "stop it first", program)
		_, err = os.Stat(path)
		assert.NoError(t, err)

		require.NoError(t, typed.Close())
		require.NoError(t, shell.Wait())
		require.NoError(t, fresh.Remove(program[:2], "", "", io.Discard))
		_, err = os.Stat(path)
		assert.ErrorIs(t, err, os.ErrNotExist)
	}
}

func TestNothingIsDeletedForAStartThatWouldRefuseItsAcks(t *testing.T) {
	for _, c := range []struct {
		step, acks string
		refused    bool
	}{
		{"05", "async", false}, {"05", "3", false}, {"06", "all", false}, {"06", "majority", false},
		{"05", "asnyc", true}, {"05", "4", true}, {"06", "0", true}, {"04", "async", true}, {"07", "async", true},
	} {
		state := t.TempDir()
		t.Setenv("XDG_STATE_HOME", state)
		t.Setenv("TMPDIR", state)
		data := filepath.Join(state, "zeyrho", c.step)
		require.NoError(t, os.MkdirAll(data, 0o700))

		err := fresh.Remove(c.step, "", c.acks, io.Discard)
		assert.Equal(t, c.refused, err != nil, "%v: %v", c, err)
		_, err = os.Stat(data)
		assert.Equal(t, c.refused, err == nil, "%v: is the data still there?", c)
	}
}
