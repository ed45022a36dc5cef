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
	for _, step := range []int{4, 5} { // stage 05 has a second test about the disk
		t.Run(fmt.Sprint(step), func(t *testing.T) {
			if step == 5 {
				skipIfShort(t, "half a minute")
			}
			status, said := tryWithSight(t, sight.Blind, "-step", fmt.Sprint(step), "--", newStage(t, mistake{Stage: step}).build(t))
			require.Equal(t, cmdline.ExitOK, status, "%s", said)
			assert.Equal(t, 1, strings.Count(said, "– on-the-disk"), "%s", said)
			assert.Contains(t, said, "   – on-the-disk: not checked")
			assert.Contains(t, unwrapped(said), "Untested: a power failure of your real program, in on-the-disk")
			assert.Contains(t, unwrapped(said), "A store without its fsync can pass here. "+sight.Remedy)
		})
	}
}

func TestTheSimulatorCutsThePowerIfTheJudgeCannot(t *testing.T) {
	for _, c := range []struct {
		name      string
		way       sight.Sight
		stage     int
		only      string
		simulator int // the simulator's exit status
		status    int
		simulated bool
		words     string
	}{
		{"it finds a loss", sight.Blind, 4, "on-the-disk", cmdline.ExitViolation, cmdline.ExitViolation, true, "so the simulator does it"},
		{"it finds none", sight.Blind, 4, "on-the-disk", cmdline.ExitOK, cmdline.ExitOK, true, "survived the simulator's power failures instead. " + sight.Remedy},
		{"it cannot run the store", sight.Blind, 4, "on-the-disk", cmdline.ExitInconclusive, cmdline.ExitOK, true, "can pass here. " + sight.Remedy},
		{"it cannot be built", sight.Blind, 4, "on-the-disk", cmdline.ExitUsage, cmdline.ExitUsage, true, "so the simulator does it"},
		{"the page cache is not enough", sight.Cache, 4, "on-the-disk", cmdline.ExitViolation, cmdline.ExitViolation, true, "Tested only in part"},
		{"a kill is not enough", sight.Blind, 7, "forgotten-vote", cmdline.ExitViolation, cmdline.ExitViolation, true, "Tested only in part"},
		{"the test needs no power failure", sight.Blind, 4, "hello", cmdline.ExitViolation, cmdline.ExitOK, false, "✓ hello"},
		{"the judge cuts the power", sight.Power, 4, "on-the-disk", cmdline.ExitViolation, cmdline.ExitOK, false, "✓ on-the-disk"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			script := filepath.Join(t.TempDir(), "sim.sh")
			require.NoError(t, os.WriteFile(script, fmt.Appendf(nil, `echo "sim-$1 DISK=$DISK"; exit %d`, c.simulator), 0o644))
			store := newStage(t, mistake{Stage: c.stage}).build(t)

			status, said := tryWithSight(t, c.way, "-simulator", script, "-step", fmt.Sprint(c.stage), "-scenario", c.only, "--", store)
			require.Equal(t, c.status, status, "%s", said)
			assert.Equal(t, c.simulated, strings.Contains(said, fmt.Sprintf("sim-%d DISK=1", c.stage)), "%s", said)
			assert.Equal(t, c.simulated && status == cmdline.ExitOK, strings.Contains(said, "Untested:"), "%s", said)
			assert.Contains(t, unwrapped(said), c.words)
		})
	}
}

func TestMakeJudgeFindsAMissingSyncWithoutAPowerFailure(t *testing.T) {
	skipIfShort(t, "half a minute")
	mine := filepath.Join(t.TempDir(), "mine")
	runMake := func(args ...string) (string, error) {
		cmd := exec.CommandContext(t.Context(), "make", append(args, "-s", "-C", repository(t), "MINE="+mine)...)
		cmd.Env = append(os.Environ(), sight.Variable+"="+string(sight.Blind))
		said, err := cmd.CombinedOutput()
		return string(said), err
	}
	said, err := runMake("scratch", "FROM=4")
	require.NoError(t, err, "%s", said)
	wal := filepath.Join(mine, "wal.go")
	text, err := os.ReadFile(wal)
	require.NoError(t, err)
	require.Contains(t, string(text), syncsLog)
	require.NoError(t, os.WriteFile(wal, []byte(strings.Replace(string(text), syncsLog, "", 1)), 0o644))

	said, err = runMake("judge-4", "ONLY=on-the-disk")
	require.Error(t, err, "%s", said)
	assert.Contains(t, said, "✗")
	assert.Contains(t, said, "make sim-4")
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
