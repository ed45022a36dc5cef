package judge

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/mistakes"
	"zeyrho/harness/judge/program/syncprobe"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig/cmdline"
)

// onChallenge returns the arguments of try that end with our answer to a challenge, or with a diff on it.
func onChallenge(t *testing.T, challenge, store string) []string {
	return []string{"-challenge", challenge, "-beside", stageProgram(t, stages.Last), "--", storeProgram(t, store)}
}

func needsCountedSyncs(t *testing.T, name string) {
	if name == course.GroupCommit {
		needSyncMethod(t, syncprobe.Power)
	}
}

func TestEveryChallengeCanBeMet(t *testing.T) {
	for _, name := range course.ChallengesOfOneGroup() { // parts_test.go has the others
		level := (&options{challenge: name}).laterLevels()[0]
		t.Run(level.Name, func(t *testing.T) {
			needsCountedSyncs(t, level.Name)
			args := onChallenge(t, level.Name, level.Name)
			t.Run("the unit tests", func(t *testing.T) { // make judge-NAME runs them first
				runGo(t, filepath.Dir(args[len(args)-1]), "test", "-vet=off", ".")
			})
			t.Run("its first test", func(t *testing.T) {
				requireVerdict(t, cmdline.ExitOK, "(stage 08: ", append([]string{"-scenario", level.Tests[0].Name}, args...)...)
			})
			t.Run("all tests", func(t *testing.T) {
				skipUnlessFull(t, "a minute")
				requireVerdict(t, cmdline.ExitOK, "Your store meets the challenge "+level.Name, args...)
			})
		})
	}
}

func TestTeethFindEveryShortcutThroughAChallenge(t *testing.T) {
	skipUnlessFull(t, "two minutes")
	var covered []string
	for _, c := range redCases(t, mistakes.Shortcuts) {
		covered = append(covered, c.store.On)
		t.Run(c.store.Name, func(t *testing.T) {
			c.skipIfBlind(t)
			args := onChallenge(t, c.store.On, c.store.Name)
			requireVerdict(t, cmdline.ExitViolation, c.Hint, append([]string{"-scenario", c.Test}, args...)...)
		})
	}
	assert.Subset(t, covered, course.ChallengesOfOneGroup())
}

func TestAMachineThatCannotCountSyncsSaysSo(t *testing.T) {
	t.Parallel()
	stage := stageProgram(t, 8)
	said := requireStatusWithSyncMethod(t, syncprobe.Blind, cmdline.ExitInconclusive, "-scenario", "shared-syncs", "-challenge", "group-commit", "-beside", stage, "--", stage)
	assert.Contains(t, said, "shared-syncs: not checked, because syncs cannot be counted")
}

func TestAChallengeIsRefusedWithFlagsThatContradictIt(t *testing.T) {
	requireVerdict(t, cmdline.ExitUsage, "choose from pre-vote, reads, group-commit, two-phase-commit, coordinator", "-challenge", "paxos", "--", "true")
	requireVerdict(t, cmdline.ExitUsage, "leave out -stage", "-challenge", "reads", "-stage", "5", "--", "true")
}

func TestEveryTestOfAChallengeHasAHint(t *testing.T) {
	for _, level := range stages.Challenges() {
		for _, s := range level.Tests {
			if s.Kind == stages.Script { // it chooses its hint as it runs
				cases := casesOf(s.Name, redCases(t, mistakes.Wrong, mistakes.Parts))
				assert.True(t, slices.ContainsFunc(cases, func(c redCase) bool { return c.Hint != "" }), s.Name)
			} else {
				assert.NotEmpty(t, s.Hints.Challenge, s.Name)
			}
		}
	}
}
