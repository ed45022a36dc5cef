package origin_test

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/05-replication/origin"
)

const journal = "00000000000000000001.journal"

func read(t *testing.T, path, node string) (*origin.Origin, error) {
	t.Helper()
	d, err := disk.OpenDir(path)
	require.NoError(t, err)
	return origin.Read(d, node)
}

// start does what a node does when it starts and writes something. It returns what the node has found.
func start(t *testing.T, path string) *origin.Origin {
	t.Helper()
	o, err := read(t, path, "n1")
	require.NoError(t, err)
	require.NoError(t, o.TakeOver())
	require.NoError(t, o.MarkRunning())
	require.NoError(t, o.Close())
	shell(t, path, "echo entry >> "+journal)
	return o
}

func shell(t *testing.T, dir, script string) {
	t.Helper()
	c := exec.Command("sh", "-ec", script)
	c.Dir = dir
	out, err := c.CombinedOutput()
	require.NoError(t, err, "%s", out)
}

func TestOnlyACopyIsTakenForOne(t *testing.T) {
	for _, c := range []struct {
		script          string
		stopped, killed origin.Kind
	}{
		{"true", origin.Original, origin.Original},
		{"chmod -R go-rwx,u+rw n1", origin.Original, origin.Original},
		{"mv n1 away; mv away n1", origin.Original, origin.Original},
		{"echo > n1/notes.txt; cp -R n1 backup", origin.Original, origin.Original},
		{"cp -R n1 backup; rm -r n1; cp -R backup n1", origin.Copy, origin.CopyOfRunning},
		{"cp -Rp n1 backup; rm -r n1; mv backup n1", origin.Copy, origin.CopyOfRunning},
		{"tar cf backup n1; rm -r n1; tar xf backup", origin.Copy, origin.CopyOfRunning},
		{"cp -R n1 backup; touch -t 203001010000 backup/*; cp -Rp backup/. n1", origin.Copy, origin.CopyOfRunning},
		{"cp -R n1 backup; rm -r n1; mv backup n1; echo more >> n1/" + journal, origin.CopyOfRunning, origin.CopyOfRunning},
		{"echo > n1/" + journal, origin.Copy, origin.Original},
		{"echo nonsense > n1/origin", origin.CopyOfRunning, origin.CopyOfRunning},
		{"cp -R n1 backup; rm -r n1 backup/origin; mv backup n1", origin.Original, origin.Original}, // from an earlier release
	} {
		for ending, want := range map[string]origin.Kind{"stopped": c.stopped, "killed": c.killed} {
			t.Run(ending+": "+c.script, func(t *testing.T) {
				above := t.TempDir()
				path := filepath.Join(above, "n1")
				first := start(t, path)
				if ending == "stopped" {
					require.NoError(t, first.MarkStopped())
				}

				shell(t, above, c.script)
				require.Equal(t, want, start(t, path).Kind)
				require.Equal(t, origin.Original, start(t, path).Kind, "at the start after that")
			})
		}
	}
}

func TestACopyStaysOneUntilANodeHasAcceptedIt(t *testing.T) {
	above := t.TempDir()
	start(t, filepath.Join(above, "n1"))
	shell(t, above, "cp -R n1 copy")

	for range 2 {
		o, err := read(t, filepath.Join(above, "copy"), "n1")
		require.NoError(t, err)
		require.Equal(t, origin.CopyOfRunning, o.Kind)
		require.NoError(t, o.Close())
	}
}

func TestABackupOverNewerFilesIsRefused(t *testing.T) {
	above := t.TempDir()
	path := filepath.Join(above, "n1")
	require.NoError(t, start(t, path).MarkStopped())
	shell(t, above, "cp -R n1 backup")
	start(t, path)
	shell(t, above, "echo > n1/00000000000000000009.snapshot; cp -Rp backup/. n1")

	_, err := read(t, path, "n1")
	require.ErrorContains(t, err, "mixed with other files (00000000000000000009.snapshot)")
}

func TestACopyAndItsOriginalDoNotRunAtOnceUnderOneName(t *testing.T) {
	above := t.TempDir()
	copied := filepath.Join(above, "copy")
	original, err := disk.OpenDir(filepath.Join(above, "n1"))
	require.NoError(t, err)
	require.NoError(t, start(t, original.String()).MarkStopped())
	shell(t, above, "cp -R n1 copy")
	start(t, copied) // it remembers its original, even once it is one itself

	running, err := original.Lock()
	require.NoError(t, err)
	_, err = read(t, copied, "n1")
	require.ErrorContains(t, err, "-cluster trial")
	_, err = read(t, copied, "n1 of trial")
	require.NoError(t, err)
	require.NoError(t, running.Close())

	o, err := read(t, copied, "n1")
	require.NoError(t, err)
	_, err = original.Lock()
	require.ErrorIs(t, err, disk.ErrLocked)
	require.NoError(t, o.Close())

	shell(t, above, "rm -r n1")
	start(t, original.String())
	running, err = original.Lock()
	require.NoError(t, err)
	defer running.Close()
	_, err = read(t, copied, "n1")
	require.NoError(t, err, "another store has taken the original's place")
}

func TestAStoredMarkIsRead(t *testing.T) {
	path := t.TempDir()
	require.NoError(t, os.CopyFS(path, os.DirFS("testdata/stopped")))
	require.Equal(t, origin.Copy, start(t, path).Kind)
}

func TestAnOriginalIsOutOfDateOnceItsCopyHasRun(t *testing.T) {
	for name, c := range map[string]struct{ before, copy, after, original string }{
		"in its place": {"mv n1 kept; cp -R kept n1", "n1", "rm -r n1; mv kept n1", "n1"},
		"elsewhere":    {"mkdir far; cp -R n1 far/n1", "far/n1", "rm -r far", "n1"},
		"moved away":   {"mkdir far; mv n1 far; cp -R far/n1 n1", "n1", "true", "far/n1"},
	} {
		t.Run(name, func(t *testing.T) {
			above := t.TempDir()
			start(t, filepath.Join(above, "n1"))
			shell(t, above, c.before)
			start(t, filepath.Join(above, c.copy))
			shell(t, above, c.after)

			original := filepath.Join(above, c.original)
			require.Equal(t, origin.Copy, start(t, original).Kind)
			require.Equal(t, origin.Original, start(t, original).Kind)
		})
	}
}

func TestATrialLeavesItsOriginalAlone(t *testing.T) {
	above := t.TempDir()
	start(t, filepath.Join(above, "n1"))
	shell(t, above, "cp -R n1 copy")
	trial, err := read(t, filepath.Join(above, "copy"), "n1 of trial")
	require.NoError(t, err)
	require.NoError(t, trial.TakeOver())
	require.NoError(t, trial.MarkRunning())

	require.Equal(t, origin.Original, start(t, filepath.Join(above, "n1")).Kind)
}

func TestAStoredSuccessionIsRead(t *testing.T) {
	above := t.TempDir()
	path := filepath.Join(above, "n1")
	start(t, path)
	var mark struct{ ID string }
	b, err := os.ReadFile(filepath.Join(path, "origin"))
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(b, &mark))

	stored, err := os.ReadFile("testdata/successor")
	require.NoError(t, err)
	stored = bytes.Replace(stored, []byte("ID"), []byte(mark.ID), 1)
	require.NoError(t, os.WriteFile(filepath.Join(above, ".n1.successor"), stored, 0o600))
	require.Equal(t, origin.Copy, start(t, path).Kind)
}
