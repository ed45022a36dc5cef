package judge

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/internal/cmdline"
	"zeyrho/harness/internal/judge/sight"
)

func TestEachKindOfMistakeAboutTheDiskIsFoundAtItsCrashPoint(t *testing.T) {
	skipIfShort(t, "seconds for each mistake")
	needSight(t, sight.Power)
	for mistake, words := range map[string]string{
		"overwrites-its-vote":             "before a write to `vote`",
		"counts-its-copy-before-its-sync": "and wait for it to return",
		"truncation-is-not-synced":        "the truncation of `wal` was lost",
		"removes-before-renaming":         "after the removal of",
		"fails-on-a-leftover":             "a leftover temporary file",
		"keeps-the-end-of-a-leftover":     "a leftover temporary file",
		"repairs-by-rewriting":            "it failed again during the restart",
		"snapshot-name-is-not-synced":     "the rename of `wal.new` to `wal` was lost",
		"snapshot-is-renamed-unsynced":    "and before you rename it",
		"snapshot-file-after-the-cut":     "its store differs",
		"snapshot-file-is-replayed-over":  "its store differs",
		"snapshot-file-keeps-a-stale-log": "and then votes for a candidate",
	} {
		t.Run(mistake, func(t *testing.T) {
			status, said := try(t, "-step", "8", "-scenario", "crash-points", "--", wrongStore(t, noChallenge), mistake)
			assert.Equal(t, cmdline.ExitViolation, status, "%s", said)
			assert.Contains(t, unwrapped(said), words)
		})
	}
}

func TestOtherRightDesignsSurviveTheirCrashPoints(t *testing.T) {
	skipIfShort(t, "seconds")
	needSight(t, sight.Power)
	designs := strings.Fields("right-snapshot-file right-truncates-in-place right-term-before-vote")
	args := []string{"-step", "8", "-scenario", "crash-points", "--", wrongStore(t, noChallenge)}
	requireVerdict(t, cmdline.ExitOK, "✓ crash-points", append(args, designs...)...)
	requireVerdict(t, cmdline.ExitOK, "✓ crash-points", append(args, "right-entries-before-term")...)
}

func TestARaftSurvivesTheCrashPointsOfAnEarlierStage(t *testing.T) {
	skipIfShort(t, "seconds")
	needSight(t, sight.Power)
	requireVerdict(t, cmdline.ExitOK, "✓ crash-points", "-step", "5", "-scenario", "crash-points", "--", newStage(t, mistake{Stage: 8}).build(t))
}

func TestCrashPointsAreNotCheckedWhereThePowerCannotBeCut(t *testing.T) {
	t.Parallel()
	status, said := tryWithSight(t, sight.Blind, "-step", "8", "-scenario", "crash-points", "--", wrongStore(t, noChallenge), "vote-before-term")
	assert.Equal(t, cmdline.ExitOK, status)
	assert.Contains(t, unwrapped(said), "– crash-points: not checked, because the power cannot be cut here The reason: "+sight.Variable)
}

func TestADiskThatIsReallyFullIsNotTheStoresFault(t *testing.T) {
	t.Parallel()
	const fails = `echo "write wal: no space left on device" >&2; exit 2`
	requireVerdict(t, cmdline.ExitInconclusive, "is full. Free some space", "-scenario", "kill", "--", "sh", "-c", fails)
}
