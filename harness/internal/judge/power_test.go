package judge

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/check"
	"zeyrho/harness/history"
	"zeyrho/harness/internal/cause"
	"zeyrho/harness/internal/cmdline"
	"zeyrho/harness/internal/judge/sight"
)

const (
	writesLog    = "_, err := l.file.Write(toJSON(entries...))"
	syncsLog     = "must(l.file.Sync())"
	lostBytes    = "wal has lost its last"
	replacesFile = "func replaceFile(name string, data []byte) {"
)

// diskCase is a change to a stage, and what try must say about it.
type diskCase struct {
	mistake
	status int
	long   bool
}

func (c diskCase) run(t *testing.T, way sight.Sight) {
	if c.long {
		skipIfShort(t, "seconds")
	}
	t.Parallel()
	status, said := tryWithSight(t, way, "-lang", "python", "-step", fmt.Sprint(c.Stage), "-scenario", c.Scenario, "--", newStage(t, c.mistake).build(t))
	require.Equal(t, c.status, status, "%s", said)
	assert.Contains(t, unwrapped(said), c.Hint)
}

// powerCases are judged with power failures.
var powerCases = []diskCase{
	{mistake{"a right store", 4, "", "", "", "on-the-disk", "✓ on-the-disk"}, cmdline.ExitOK, false},
	{mistake{"a right cluster", 7, "", "", "", "on-the-disks", "✓ on-the-disks"}, cmdline.ExitOK, true},
	{mistake{"a note follows the sync", 4, "wal.go", syncsLog, syncsLog + `; l.file.WriteString(" ")`, "on-the-disk", "✓ on-the-disk"}, cmdline.ExitOK, true},

	{mistake{"nothing is synced", 4, "wal.go", syncsLog, "", "on-the-disk", "F_FULLFSYNC"}, cmdline.ExitViolation, false},
	{mistake{"the sync comes before the write", 4, "wal.go", writesLog + "\n\tmust(err)\n\t" + syncsLog, syncsLog + ";" + writesLog + "; must(err)", "on-the-disk", lostBytes}, cmdline.ExitViolation, true},
	{mistake{"the answer does not wait for the sync", 4, "wal.go", syncsLog, "go l.file.Sync()", "on-the-disk", lostBytes}, cmdline.ExitViolation, false},
	{mistake{"deletes are not synced", 4, "wal.go", syncsLog, `if entries[0].Command.Op != "delete" { l.file.Sync() }`, "on-the-disk", lostBytes}, cmdline.ExitViolation, true},
	{mistake{"the directory is synced instead", 4, "wal.go", syncsLog, `fsync(".")`, "on-the-disk", lostBytes}, cmdline.ExitViolation, true},
	{mistake{"the directory is not synced", 4, "wal.go", `fsync(".")`, "", "on-the-disk", "wal is gone"}, cmdline.ExitViolation, true},
	{mistake{"the leader does not sync", 5, "wal.go", syncsLog, "if myID != 1 { l.file.Sync() }", "on-the-disks", "on n1, " + lostBytes}, cmdline.ExitViolation, true},

	{mistake{"a torn tail stays in the file", 8, "wal.go", "must(file.Truncate(int64(whole)))", "", "on-the-disks", "glued to the stump"}, cmdline.ExitViolation, true},
	{mistake{"a hole is not cut off", 8, "wal.go", "data = cutAtHole(data)", "", "on-the-disks", "one sector of an unsynced write is missing"}, cmdline.ExitViolation, true},
	{mistake{"the log is not synced when it is opened", 8, "wal.go", `fsync("wal")`, "", "on-the-disks", "on the log when you open it"}, cmdline.ExitViolation, true},
	{mistake{"a hole at the end of the log", 8, "wal.go", "min(nextSector, len(data))", "nextSector", "on-the-disks", "zeros: its new length has reached the disk"}, cmdline.ExitViolation, true},
	{mistake{"the log's name is not synced when it is opened", 8, "wal.go", `fsync(".")   //`, "//", "on-the-disks", "its directory was not synced"}, cmdline.ExitViolation, true},
	{mistake{"a cluster with O_DSYNC", 8, "wal.go", "os.O_APPEND", "os.O_APPEND|os.O_SYNC", "on-the-disks", "✓ on-the-disks"}, cmdline.ExitOK, true},

	{mistake{"a vote is renamed before its sync", 7, "wal.go", `fsync(name + ".new")`, `if name != "vote" { fsync(name + ".new") }`, "forgotten-vote", "vote is empty"}, cmdline.ExitViolation, true},
	{mistake{"a vote is not synced", 7, "wal.go", replacesFile, replacesFile + `
			if name == "vote" { must(os.WriteFile(name, data, 0o644)); return }`, "forgotten-vote", "✗ forgotten-vote"}, cmdline.ExitViolation, false},
	{mistake{"a vote's directory is not synced", 7, "wal.go", "name))\n\tfsync(\".\")", "name))", "forgotten-vote", "its directory was not synced"}, cmdline.ExitViolation, true},
}

func TestAPowerFailureFindsAMissingSync(t *testing.T) {
	t.Parallel()
	for _, c := range powerCases {
		t.Run(c.Name, func(t *testing.T) { c.run(t, sight.Power) })
	}
}

// TestLMDBIsBlamedOnlyIfItDoesNotSync needs a C compiler and LMDB's headers. With either setting, LMDB
// opens its file twice, once with O_DSYNC.
func TestLMDBIsBlamedOnlyIfItDoesNotSync(t *testing.T) {
	skipIfShort(t, "seconds")
	needSight(t, sight.Power)
	if err := exec.Command("cc", "-E", "-include", "lmdb.h", "-x", "c", os.DevNull).Run(); err != nil {
		t.Skip("no C compiler, or no LMDB: ", err)
	}
	store := filepath.Join(t.TempDir(), "store")
	said, err := exec.Command("go", "build", "-buildvcs=false", "-overlay", lmdbOverlay(t), "-o", store, "zeyrho/solutions/from-scratch/04").CombinedOutput()
	require.NoError(t, err, "%s", said)

	requireVerdict(t, cmdline.ExitOK, "✓ on-the-disk", "-step", "4", "-scenario", "on-the-disk", "--", store)
	requireVerdict(t, cmdline.ExitViolation, "data.mdb", "-step", "4", "-scenario", "on-the-disk", "--", "env", "NOSYNC=1", store)
}

// lmdbOverlay returns an overlay for go build that makes stage 04 keep its log in LMDB.
func lmdbOverlay(t *testing.T) string {
	s := newStage(t, mistake{Stage: 4})
	log, err := filepath.Abs(filepath.Join("testdata", "lmdb", "wal.go"))
	require.NoError(t, err)
	text, err := json.Marshal(map[string]any{"Replace": map[string]string{filepath.Join(s.dir, "wal.go"): log}})
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(s.overlay, text, 0o644))
	return s.overlay
}

// cacheCases are judged by what is in the page cache.
var cacheCases = []diskCase{
	{mistake{"an empty lock file", 4, "wal.go", syncsLog, `os.WriteFile("lock", nil, 0o644)`, "on-the-disk", "not on the disk yet"}, cmdline.ExitViolation, false},
	{mistake{"no node syncs", 7, "wal.go", syncsLog, "", "on-the-disks", "no quorum has it on disk"}, cmdline.ExitViolation, true},
	{mistake{"one node syncs", 7, "wal.go", syncsLog, "if myID == 1 { l.file.Sync() }", "on-the-disks", "no quorum has it on disk"}, cmdline.ExitViolation, true},
	{mistake{"every node syncs", 7, "", "", "", "on-the-disks", "✓ on-the-disks"}, cmdline.ExitOK, true},
	{mistake{"a note follows the sync", 7, "wal.go", syncsLog, syncsLog + `; l.file.WriteString(" ")`, "on-the-disks", "✓ on-the-disks"}, cmdline.ExitOK, false},
}

func TestThePageCacheObjectsOnlyIfItIsSure(t *testing.T) {
	t.Parallel()
	for _, c := range cacheCases {
		t.Run(c.Name, func(t *testing.T) { c.run(t, sight.Cache) })
	}
}

// This is the branch that macOS takes.
func TestAMachineThatCannotSeeSyncsSaysSoOnceAndFinishes(t *testing.T) {
	for _, step := range []int{4, 5} { // stage 05 has a second question about the disk
		t.Run(fmt.Sprint(step), func(t *testing.T) {
			if step == 5 {
				skipIfShort(t, "half a minute")
			}
			status, said := tryWithSight(t, sight.Blind, "-step", fmt.Sprint(step), "--", newStage(t, mistake{Stage: step}).build(t))
			require.Equal(t, cmdline.ExitOK, status, "%s", said)
			assert.Equal(t, 1, strings.Count(said, "– on-the-disk"), "%s", said)
			assert.Contains(t, said, "   – on-the-disk: not checked")
			assert.Contains(t, said, "fsync was not checked")
		})
	}
}

func TestSightIsOneWord(t *testing.T) {
	for _, want := range []sight.Sight{sight.Power, sight.Cache, sight.Blind} {
		t.Run(string(want), func(t *testing.T) {
			status, said := tryWithSight(t, want, "-sight", "-dir", t.TempDir())
			assert.Equal(t, cmdline.ExitOK, status)
			assert.Equal(t, string(want)+"\n", said)
		})
	}
}

func TestOnlyALossThatCanBeTheCauseGivesAHint(t *testing.T) {
	f := check.Finding{Ops: []int{1}}
	for _, c := range []struct {
		at         int64
		loss, hint string
	}{
		{4, cause.LostName, hintSyncDirectory},
		{9, cause.LostName, ""},
		{4, cause.LostTemporary, ""},
	} {
		h := history.History{
			Ops:    []history.Op{{ID: 1, Call: 5, Return: 6}},
			Events: []history.Event{{At: c.at, Kind: history.Note, Code: c.loss}},
		}
		assert.Equal(t, c.hint, hintByLoss(f, h), "%s at %d", c.loss, c.at)
	}
}
