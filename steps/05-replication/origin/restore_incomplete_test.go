package origin_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/05-replication/origin"
)

const snapshot = "00000000000000000001.snapshot"

// backUpTwoNodes changes to a folder that holds the copies n1 and n2 of two nodes that have stopped cleanly.
func backUpTwoNodes(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"n1", "n2"} {
		o := mustStart(t, "live")
		shell(t, "live", "echo state > "+snapshot)
		require.NoError(t, o.Stop())
		shell(t, ".", "cp -R live "+name+"; rm -r live")
	}
}

// contents returns the files below the working directory.
func contents(t *testing.T) map[string]string {
	files := map[string]string{}
	require.NoError(t, filepath.WalkDir(".", func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || e.Name() == "lock" {
			return err
		}
		text, err := os.ReadFile(path)
		files[path] = string(text)
		return err
	}))
	return files
}

func TestAnIncompleteBackupIsRefusedAndLeftAsItIs(t *testing.T) {
	const cut = `cut() { head -c "$2" "$1" > short; cat short > "$1"; rm short; }; `
	for script, want := range map[string]string{
		"cut *.journal 40":            journal + " has 40 bytes",
		"cut *.journal 0":             journal + " has 0 bytes",
		"cut *.journal 40; rm origin": journal + " has 40 bytes",
		"cut *.snapshot 2":            snapshot + " has 2 bytes, but had 6",
		"rm *.journal":                journal + " is missing",
		"rm *.snapshot":               snapshot + " is missing",
		"rm 0* epoch":                 journal + " is missing",
		"rm 0* stopped":               "the journal is missing",
		"rm 0* epoch stopped":         `"epoch" is missing`,
		"rm origin":                   `"origin" is missing`,
		"rm stopped *.snapshot; mv *.journal 00000000000000000009.journal": "the snapshot, or",
		"cut *.journal 40; rm stopped":                                     `"stopped" is missing`,
		"rm epoch":                                                         `"epoch" is missing`,
		"cut epoch 9":                                                      `"epoch" is damaged`,
		"cut stopped 9":                                                    `"stopped" is damaged`,
		"cut origin 9":                                                     `"origin" or`,

		// The transfer has reserved the space for the whole file.
		"n=$(cat *.journal | wc -c); cut *.journal 40; head -c $((n - 40)) /dev/zero >> " + journal: journal + " is damaged",
	} {
		t.Run(script, func(t *testing.T) {
			backUpTwoNodes(t)
			shell(t, "n2", cut+script)
			before := contents(t)

			err := restore(t, "monday", false, "n1", "n2")
			require.ErrorIs(t, err, origin.ErrIncomplete)
			require.Regexp(t, `n2: .*`+regexp.QuoteMeta(want), err.Error())
			require.Regexp(t, `are whole \(\S*n1\)(?s:.*)restore -force \S*n1 \S*n2$`, err.Error())
			require.Equal(t, before, contents(t))

			require.NoError(t, restore(t, "monday", true, "n1", "n2"))
		})
	}
}

func TestARestoredDirectoryThatIsCutShortOnItsWayIsRefused(t *testing.T) {
	backUpTwoNodes(t)
	require.NoError(t, restore(t, "monday", false, "n1"))
	shell(t, ".", "cp -R n1 sent; head -c 40 n1/"+journal+" > sent/"+journal)

	err := restore(t, "monday", false, "sent")
	require.ErrorIs(t, err, origin.ErrIncomplete)
	require.ErrorContains(t, err, "are whole (none of these)")
}

func TestTheTornLogOfACrashedNodeIsRestored(t *testing.T) {
	t.Chdir(t.TempDir())
	mustStart(t, "live")
	shell(t, ".", "echo torn >> live/"+journal+"; cp -R live n1")

	for _, token := range []string{"mistyped", "monday"} {
		reports, err := origin.Restore(token, false, dir(t, "n1"))
		require.NoError(t, err)
		require.Contains(t, reports[0].Warning, "had not stopped cleanly")
	}
}

func TestAStoredRecordOfACleanStopShowsThatAFileWasLost(t *testing.T) {
	path := t.TempDir()
	require.NoError(t, os.CopyFS(path, os.DirFS("testdata/clean-stop")))
	require.NoError(t, os.Remove(path+"/stopped"))
	require.ErrorContains(t, restore(t, "monday", false, path), `"stopped" is missing`)

	reports, err := origin.Restore("monday", true, dir(t, path))
	require.NoError(t, err)
	require.Contains(t, reports[0].Warning, "writes may be lost")
}
