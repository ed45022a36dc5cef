package judge

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/cmdline"
	"zeyrho/harness/internal/judge/challenge"
	"zeyrho/harness/internal/judge/sight"
	"zeyrho/harness/internal/judge/stages"
	"zeyrho/harness/internal/mistakes"
)

// answerTo builds our answer to a challenge, with further changes, and returns the arguments of try
// that end with it.
func answerTo(t *testing.T, challenge string, further ...mistakes.Change) []string {
	dir := filepath.Join(t.TempDir(), "mine")
	require.NoError(t, mistakes.WriteAnswer(repository(t), dir, challenge, further...))
	runGo(t, dir, "build", "-buildvcs=false", "-o", "store", ".")
	stage := newStage(t, mistake{Stage: 8}).build(t)
	return []string{"-challenge", challenge, "-beside", stage, "--", filepath.Join(dir, "store")}
}

func needsCountedSyncs(t *testing.T, name string) {
	if name == challenge.GroupCommit {
		needSight(t, sight.Power)
	}
}

func TestEveryChallengeCanBeMet(t *testing.T) {
	for _, name := range challenge.OfOneGroup() { // parts_test.go has the others
		level, _ := levelNamed(stages.Challenges(), name)
		t.Run(level.Name, func(t *testing.T) {
			needsCountedSyncs(t, level.Name)
			args := answerTo(t, level.Name)
			t.Run("the unit tests", func(t *testing.T) { // make judge-NAME runs them first
				runGo(t, filepath.Dir(args[len(args)-1]), "test", "-vet=off", ".")
			})
			t.Run("its first test", func(t *testing.T) {
				requireVerdict(t, cmdline.ExitOK, "(stage 08: ", append([]string{"-scenario", level.Tests[0].Name}, args...)...)
			})
			t.Run("all tests", func(t *testing.T) {
				skipIfShort(t, "a minute")
				requireVerdict(t, cmdline.ExitOK, "Your store meets the challenge "+level.Name, args...)
			})
		})
	}
}

func TestEveryShortcutThroughAChallengeIsFound(t *testing.T) {
	skipIfShort(t, "two minutes")
	for _, challenge := range challenge.OfOneGroup() {
		require.NotEmpty(t, mistakes.Shortcuts[challenge])
		for _, c := range mistakes.Shortcuts[challenge] {
			t.Run(c.Name, func(t *testing.T) {
				needsCountedSyncs(t, challenge)
				args := answerTo(t, challenge, c)
				requireVerdict(t, cmdline.ExitViolation, c.Hint, append([]string{"-scenario", c.Scenario}, args...)...)
			})
		}
	}
}

func TestAMachineThatCannotCountSyncsSaysSo(t *testing.T) {
	t.Parallel()
	stage := newStage(t, mistake{Stage: 8}).build(t)
	status, said := tryWithSight(t, sight.Blind, "-scenario", "shared-syncs", "-challenge", "group-commit", "-beside", stage, "--", stage)
	assert.Equal(t, cmdline.ExitInconclusive, status)
	assert.Contains(t, said, "shared-syncs: not checked, because syncs cannot be counted")
}

func TestAChallengeIsRefusedWithFlagsThatContradictIt(t *testing.T) {
	requireVerdict(t, cmdline.ExitUsage, "choose from pre-vote, reads, group-commit, two-phase-commit", "-challenge", "paxos", "--", "true")
	requireVerdict(t, cmdline.ExitUsage, "leave out -step", "-challenge", "reads", "-step", "5", "--", "true")
}

func TestEveryTestOfAChallengeHasAHint(t *testing.T) {
	for _, level := range stages.Challenges() {
		for _, s := range level.Tests {
			if s.Traits.IsScript { // it chooses its hint as it runs
				assert.True(t, slices.ContainsFunc(bugsOf(s.Name, level.Name), func(b mistakes.Bug) bool { return b.Hint != "" }), s.Name)
			} else {
				assert.NotEmpty(t, s.Hints.Challenge, s.Name)
			}
		}
	}
}
