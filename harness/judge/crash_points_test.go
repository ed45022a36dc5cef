package judge

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/judge/mistakes"
	"zeyrho/harness/judge/program/syncprobe"
	"zeyrho/harness/rig/cmdline"
)

func TestTeethFindEachMistakeAboutTheDiskAtItsCrashPoint(t *testing.T) {
	skipUnlessFull(t, "seconds for each mistake")
	for _, c := range redCases(t, mistakes.CrashPoints) {
		t.Run(c.store.Name, func(t *testing.T) {
			c.skipIfBlind(t)
			found, said := c.isFound(t, 1)
			assert.True(t, found, "want a ✗ that says %q:\n%s", c.Hint, said)
		})
	}
}

func TestTeethSpareOtherDesignsAtTheirCrashPoints(t *testing.T) {
	skipUnlessFull(t, "seconds")
	needSyncMethod(t, syncprobe.Power)
	for _, store := range []string{"other-ways-to-the-disk", "entries-before-term"} {
		requireVerdict(t, cmdline.ExitOK, "✓ crash-points", "-stage", "8", "-scenario", "crash-points", "--", storeProgram(t, store))
	}
}

func TestTeethSpareAStoreWhoseRealDiskStalls(t *testing.T) {
	skipUnlessFull(t, "seconds")
	needSyncMethod(t, syncprobe.Power)
	requireVerdict(t, cmdline.ExitOK, "✓ crash-points", "-stage", "8", "-scenario", "crash-points", "--", storeProgram(t, "the-real-disk-stalls"))
}

func TestARaftSurvivesTheCrashPointsOfAnEarlierStage(t *testing.T) {
	skipUnlessFull(t, "seconds")
	needSyncMethod(t, syncprobe.Power)
	requireVerdict(t, cmdline.ExitOK, "✓ crash-points", "-stage", "5", "-scenario", "crash-points", "--", stageProgram(t, 8))
}

func TestCrashPointsAreNotCheckedWhereThePowerCannotBeCut(t *testing.T) {
	t.Parallel()
	said := requireStatusWithSyncMethod(t, syncprobe.Blind, cmdline.ExitOK, "-stage", "8", "-scenario", "crash-points", "--", storeProgram(t, "vote-before-term"))
	assert.Contains(t, unwrapped(said), "– crash-points: not checked, because power failures cannot be simulated here The reason: "+syncprobe.Variable)
}

func TestADiskThatIsReallyFullIsNotTheStoresFault(t *testing.T) {
	t.Parallel()
	const fails = `echo "write wal: no space left on device" >&2; exit 2`
	requireVerdict(t, cmdline.ExitInconclusive, "is full. Free some space", "-scenario", "kill", "--", "sh", "-c", fails)
}
