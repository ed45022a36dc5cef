package judge

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/mistakes"
	"zeyrho/harness/judge/program/syncprobe"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/check"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/testdir"
)

// diskCase is a store, and what a test must say about it.
type diskCase struct {
	store, test, words string
	status             int
	long               bool
}

func (c diskCase) run(t *testing.T, way syncprobe.Method) {
	if c.long {
		skipUnlessFull(t, "seconds")
	}
	t.Parallel()
	said := requireStatusWithSyncMethod(t, way, c.status, "-lang", "python", "-stage", stageOf(t, c.store), "-scenario", c.test, "--", storeProgram(t, c.store))
	assert.Contains(t, unwrapped(said), c.words)
}

// powerCases are judged with power failures.
var powerCases = []diskCase{
	{"04", "on-the-disk", "✓ on-the-disk", cmdline.ExitOK, false},
	{"07", "on-the-disks", "✓ on-the-disks", cmdline.ExitOK, true},
	{"a-note-follows-the-sync", "on-the-disk", "✓ on-the-disk", cmdline.ExitOK, true},
	{"nothing-is-synced", "on-the-disk", "F_FULLFSYNC", cmdline.ExitViolation, false},
	{"the-sync-comes-before-the-write", "on-the-disk", "wal has lost its last", cmdline.ExitViolation, true},
	{"the-answer-does-not-wait-for-the-sync", "on-the-disk", "wal has lost its last", cmdline.ExitViolation, false},
	{"deletes-are-not-synced", "on-the-disk", "wal has lost its last", cmdline.ExitViolation, true},
	{"the-directory-is-synced-instead", "on-the-disk", "wal has lost its last", cmdline.ExitViolation, true},
	{"the-directory-is-not-synced", "on-the-disk", "wal is gone", cmdline.ExitViolation, true},
	{"the-leader-does-not-sync", "on-the-disks", "on n1, wal has lost its last", cmdline.ExitViolation, true},
	{"a-torn-tail-stays-in-the-file", "on-the-disks", "appended to the torn one", cmdline.ExitViolation, true},
	{"a-hole-is-not-cut-off", "on-the-disks", "one sector of an unsynced write is missing", cmdline.ExitViolation, true},
	{"the-log-is-not-synced-when-it-is-opened", "on-the-disks", "on the log when you open it", cmdline.ExitViolation, true},
	{"a-hole-at-the-end-of-the-log", "on-the-disks", "zeros: its new length has reached the disk", cmdline.ExitViolation, true},
	{"the-logs-name-is-not-synced-when-it-is-opened", "on-the-disks", "its directory was not synced", cmdline.ExitViolation, true},
	{"a-cluster-with-o-dsync", "on-the-disks", "✓ on-the-disks", cmdline.ExitOK, true},
	{"a-vote-is-renamed-before-its-sync", "forgotten-vote", "vote is empty", cmdline.ExitViolation, true},
	{"a-vote-is-not-synced", "forgotten-vote", "✗ forgotten-vote", cmdline.ExitViolation, false},
	{"a-votes-directory-is-not-synced", "forgotten-vote", "its directory was not synced", cmdline.ExitViolation, true},
}

func TestAPowerFailureFindsAMissingSync(t *testing.T) {
	t.Parallel()
	for _, c := range powerCases {
		t.Run(c.store, func(t *testing.T) { c.run(t, syncprobe.Power) })
	}
}

// TestLMDBIsBlamedOnlyIfItDoesNotSync needs a C compiler and LMDB's headers. With either setting, LMDB
// opens its file twice, once with O_DSYNC.
func TestLMDBIsBlamedOnlyIfItDoesNotSync(t *testing.T) {
	skipUnlessFull(t, "seconds")
	needSyncMethod(t, syncprobe.Power)
	if err := exec.Command("cc", "-E", "-include", "lmdb.h", "-x", "c", os.DevNull).Run(); err != nil {
		t.Skip("no C compiler, or no LMDB: ", err)
	}
	store := lmdbStore(t)

	requireVerdict(t, cmdline.ExitOK, "✓ on-the-disk", "-stage", "4", "-scenario", "on-the-disk", "--", store)
	requireVerdict(t, cmdline.ExitViolation, "data.mdb", "-stage", "4", "-scenario", "on-the-disk", "--", "env", "NOSYNC=1", store)
}

// lmdbStore returns stage 04 with its log in LMDB.
func lmdbStore(t *testing.T) string {
	source, err := mistakes.Load(repository(t), "04")
	require.NoError(t, err)
	source["wal.go"] = testdir.Text(t, filepath.Join("testdata", "lmdb", "wal.go"))
	dir := t.TempDir()
	require.NoError(t, source.Write(dir))
	require.NoError(t, mistakes.Compile(dir, "store"))
	return filepath.Join(dir, "store")
}

// cacheCases are judged by what is in the page cache.
var cacheCases = []diskCase{
	{"an-empty-lock-file", "on-the-disk", "not on the disk yet", cmdline.ExitViolation, false},
	{"no-node-syncs", "on-the-disks", "no quorum has it on disk", cmdline.ExitViolation, true},
	{"one-node-syncs", "on-the-disks", "no quorum has it on disk", cmdline.ExitViolation, true},
	{"07", "on-the-disks", "✓ on-the-disks", cmdline.ExitOK, true},
	{"a-note-follows-the-sync-07", "on-the-disks", "✓ on-the-disks", cmdline.ExitOK, false},
}

func TestThePageCacheObjectsOnlyIfItIsSure(t *testing.T) {
	t.Parallel()
	for _, c := range cacheCases {
		t.Run(c.store, func(t *testing.T) { c.run(t, syncprobe.Cache) })
	}
}

// This is the branch that macOS takes.
func TestAMachineThatCannotSeeSyncsSaysSoOnceAndFinishes(t *testing.T) {
	for _, step := range []int{4, 5} { // stage 05 has a second test about the disk
		t.Run(fmt.Sprint(step), func(t *testing.T) {
			if step == 5 {
				skipUnlessFull(t, "half a minute")
			}
			said := requireStatusWithSyncMethod(t, syncprobe.Blind, cmdline.ExitOK, "-stage", fmt.Sprint(step), "--", stageProgram(t, step))
			assert.Equal(t, 1, strings.Count(said, "– on-the-disk"), "%s", said)
			assert.Contains(t, said, "   – on-the-disk: not checked")
			assert.Contains(t, unwrapped(said), "Untested: a power failure of your real program, in on-the-disk")
			assert.Contains(t, unwrapped(said), "A store with a missing fsync can pass here. "+syncprobe.Remedy)
		})
	}
}

func TestTheSimulatorCutsThePowerIfTheJudgeCannot(t *testing.T) {
	for _, c := range []struct {
		name      string
		way       syncprobe.Method
		stage     int
		only      string
		simulator int // the simulator's exit status
		status    int
		simulated bool
		words     string
	}{
		{"it finds a loss", syncprobe.Blind, 4, "on-the-disk", cmdline.ExitViolation, cmdline.ExitViolation, true, "so the simulator runs your store instead"},
		{"it finds none", syncprobe.Blind, 4, "on-the-disk", cmdline.ExitOK, cmdline.ExitOK, true, "survived the simulator's power failures instead. " + syncprobe.Remedy},
		{"it cannot run the store", syncprobe.Blind, 4, "on-the-disk", cmdline.ExitInconclusive, cmdline.ExitOK, true, "can pass here. " + syncprobe.Remedy},
		{"it cannot be built", syncprobe.Blind, 4, "on-the-disk", cmdline.ExitUsage, cmdline.ExitUsage, true, "so the simulator runs your store instead"},
		{"the page cache is not enough", syncprobe.Cache, 4, "on-the-disk", cmdline.ExitViolation, cmdline.ExitViolation, true, "Only partly tested"},
		{"a kill is not enough", syncprobe.Blind, 7, "forgotten-vote", cmdline.ExitViolation, cmdline.ExitViolation, true, "Only partly tested"},
		{"the test needs no power failure", syncprobe.Blind, 4, "hello", cmdline.ExitViolation, cmdline.ExitOK, false, "✓ hello"},
		{"the judge cuts the power", syncprobe.Power, 4, "on-the-disk", cmdline.ExitViolation, cmdline.ExitOK, false, "✓ on-the-disk"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			script := filepath.Join(t.TempDir(), "sim.sh")
			require.NoError(t, os.WriteFile(script, fmt.Appendf(nil, `echo "sim-$1 DISK=$DISK"; exit %d`, c.simulator), 0o644))
			store := stageProgram(t, c.stage)

			said := requireStatusWithSyncMethod(t, c.way, c.status, "-simulator", script, "-stage", fmt.Sprint(c.stage), "-scenario", c.only, "--", store)
			assert.Equal(t, c.simulated, strings.Contains(said, fmt.Sprintf("sim-%d DISK=1", c.stage)), "%s", said)
			assert.Equal(t, c.simulated && c.status == cmdline.ExitOK, strings.Contains(said, "Untested:"), "%s", said)
			assert.Contains(t, unwrapped(said), c.words)
		})
	}
}

func TestMakeJudgeFindsAMissingSyncWithoutAPowerFailure(t *testing.T) {
	skipUnlessFull(t, "half a minute")
	mine := filepath.Join(t.TempDir(), "mine")
	runMake := func(args ...string) (string, error) {
		cmd := exec.CommandContext(t.Context(), "make", append(args, "-s", "-C", repository(t), "MINE="+mine)...)
		cmd.Env = append(os.Environ(), syncprobe.Variable+"="+string(syncprobe.Blind))
		said, err := cmd.CombinedOutput()
		return string(said), err
	}
	said, err := runMake("scratch", "FROM=4")
	require.NoError(t, err, "%s", said)
	source, err := mistakes.Load(repository(t), "nothing-is-synced")
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(mine, "wal.go"), []byte(source["wal.go"]), 0o644))

	said, err = runMake("judge-4", "ONLY=on-the-disk")
	require.Error(t, err, "%s", said)
	assert.Contains(t, said, "✗")
	assert.Contains(t, said, "make sim-4")
}

func TestTheSyncMethodIsOneWord(t *testing.T) {
	for _, want := range []syncprobe.Method{syncprobe.Power, syncprobe.Cache, syncprobe.Blind} {
		t.Run(string(want), func(t *testing.T) {
			said := requireStatusWithSyncMethod(t, want, cmdline.ExitOK, "-sight", "-dir", t.TempDir())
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
		{4, cause.LostRemoval, hintFileIsBack},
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
