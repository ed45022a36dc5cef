package judge

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/cmdline"
	"zeyrho/harness/internal/yours/challenge"
	"zeyrho/harness/internal/yours/mistakes"
	"zeyrho/harness/internal/yours/sight"
	"zeyrho/harness/real"
	"zeyrho/harness/scenario"
)

// answerTo builds our answer to a challenge, with further changes, and returns the arguments of try
// that end with it.
func answerTo(t *testing.T, challenge string, further ...mistakes.Change) []string {
	root, err := real.Root(".")
	require.NoError(t, err)
	dir := filepath.Join(t.TempDir(), "mine")
	require.NoError(t, mistakes.WriteAnswer(root, dir, challenge, further...))
	said, err := exec.Command("go", "build", "-C", dir, "-buildvcs=false", "-o", "store", ".").CombinedOutput()
	require.NoError(t, err, "%s", said)

	stage := newStage(t, mistake{Stage: 8}).build(t)
	return []string{"-challenge", challenge, "-beside", stage, "--", filepath.Join(dir, "store")}
}

func needsCountedSyncs(t *testing.T, challenge string) {
	if best, why := sight.In(t.TempDir()); challenge == "group-commit" && best != sight.Power {
		t.Skip("this machine cannot count syncs:", why)
	}
}

func TestEveryChallengeCanBeMet(t *testing.T) {
	for _, level := range scenario.Challenges() {
		t.Run(level.Name, func(t *testing.T) {
			needsCountedSyncs(t, level.Name)
			args := answerTo(t, level.Name)
			said, err := exec.Command("go", "test", "-C", filepath.Dir(args[len(args)-1]), "-vet=off", ".").CombinedOutput()
			require.NoError(t, err, "make judge-%s runs the stages' unit tests first:\n%s", level.Name, said)
			if testing.Short() { // with all chapters it takes a minute: FULL=1
				requireVerdict(t, cmdline.ExitOK, "(stage 08: ", append([]string{"-scenario", level.Scenarios[0].Name}, args...)...)
				return
			}
			requireVerdict(t, cmdline.ExitOK, "Your store meets the challenge "+level.Name, args...)
		})
	}
}

func TestStage08MeetsNoChallenge(t *testing.T) {
	if testing.Short() {
		t.Skip("takes half a minute: FULL=1")
	}
	for _, level := range scenario.Challenges() {
		t.Run(level.Name, func(t *testing.T) {
			needsCountedSyncs(t, level.Name)
			stage := newStage(t, mistake{Stage: 8}).build(t)
			requireVerdict(t, cmdline.ExitViolation, "(stage 08: ", "-challenge", level.Name, "-beside", stage, "-scenario", level.Scenarios[0].Name, "--", stage)
		})
	}
}

func TestEveryShortcutThroughAChallengeIsFound(t *testing.T) {
	for _, challenge := range challenge.Names() {
		require.NotEmpty(t, mistakes.Shortcuts[challenge])
		for _, c := range mistakes.Shortcuts[challenge] {
			t.Run(c.Name, func(t *testing.T) {
				needsCountedSyncs(t, challenge)
				args := answerTo(t, challenge, c)
				if testing.Short() {
					return // it compiles; judging it takes up to twenty seconds: FULL=1
				}
				requireVerdict(t, cmdline.ExitViolation, c.Hint, append([]string{"-scenario", c.Scenario}, args...)...)
			})
		}
	}
}

func TestAMachineThatCannotCountSyncsSaysSo(t *testing.T) {
	t.Setenv("ZEYRHO_SIGHT", "blind")
	args := append([]string{"-scenario", "shared-syncs"}, answerTo(t, "group-commit")...)
	requireVerdict(t, cmdline.ExitInconclusive, "shared-syncs: not checked, because syncs cannot be counted", args...)
}

func TestAChallengeIsRefusedWithFlagsThatContradictIt(t *testing.T) {
	requireVerdict(t, cmdline.ExitUsage, "choose from pre-vote, reads, group-commit", "-challenge", "paxos", "--", "true")
	requireVerdict(t, cmdline.ExitUsage, "leave out -step", "-challenge", "reads", "-step", "5", "--", "true")
}

func TestEveryQuestionOfAChallengeHasAHint(t *testing.T) {
	for _, level := range scenario.Challenges() {
		for _, s := range level.Scenarios {
			assert.NotEmpty(t, s.Hints.Challenge, s.Name)
		}
	}
}
