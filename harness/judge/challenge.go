package judge

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/judge/grade"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig/real"
	"zeyrho/harness/util/gocmd"
)

// checkChallenge refuses a -challenge that makes no sense. One that does implies the last stage.
func (t *options) checkChallenge() error {
	if t.challenge == "" {
		return nil
	}
	if err := course.CheckChallenge(t.challenge); err != nil {
		return err
	}
	if t.step != 0 && t.step != stages.Last || t.cluster || t.level != 0 {
		return fmt.Errorf("a challenge builds on stage %02d: leave out -stage, -level and -cluster", stages.Last)
	}
	if _, err := exec.LookPath(t.referencePath); t.referencePath != "" && err != nil {
		return fmt.Errorf("-beside: %w", err)
	}
	t.step = stages.Last
	return nil
}

// findSources returns the clone that holds this program, or else the one that holds the current folder. During
// an exercise, the first is a copy of the commit that the exercise began from; see scripts/programs.sh.
func findSources() (string, error) {
	if self, err := os.Executable(); err == nil {
		if root, err := real.Root(filepath.Dir(self)); err == nil {
			return root, nil
		}
	}
	return real.Root(".")
}

// buildStage08 compiles stage 08 to a file.
func buildStage08(ctx context.Context, file string) error {
	root, err := findSources()
	if err != nil {
		return fmt.Errorf("a challenge compares your store with stage 08. Run it in the clone, or name that program with -beside: %w", err)
	}
	if _, err := gocmd.In(root).Run(ctx, "build", "-buildvcs=false", "-o", file, "./solutions/from-scratch/08"); err != nil {
		return fmt.Errorf("build stage 08, to compare your store with it: %w", err)
	}
	return nil
}

// referenceProgram returns the program that a challenge measures too. If it has to be made, it goes into dir.
func (t *options) referenceProgram(ctx context.Context, dir string) (string, error) {
	if !slices.Contains(course.ChallengesOfOneGroup(), t.challenge) || t.referencePath != "" {
		return t.referencePath, nil
	}
	file := filepath.Join(dir, "stage-08")
	if t.host.Stage08 != nil {
		return file, t.host.Stage08(ctx, file)
	}
	return file, buildStage08(ctx, file)
}

// isChallenge reports whether the test comes after the stages, in a challenge or a part.
func (test placedTest) isChallenge() bool { return test.level > stages.Last }

// challengeSummary is the last line of a challenge in which no guarantee was broken.
func (j *judgeRun) challengeSummary(all verdictList) string {
	switch {
	case all.ofChallenge().has(grade.Unchecked):
		return fmt.Sprintf("No test failed, but syncs could not be counted here, so the challenge %s is not confirmed. For a store in Go, make sim-%[1]s counts them.", j.challenge)
	case all.ofChallenge().has(grade.Skipped):
		return fmt.Sprintf("No test failed, but the challenge %s is not confirmed. One of its tests controls individual messages, so your nodes must use the message format in docs/protocol.md.", j.challenge)
	case all.has(grade.Inconclusive):
		return fmt.Sprintf("No test failed, but a test marked ? was inconclusive, so the challenge %s is not confirmed.", j.challenge)
	}
	return fmt.Sprintf("Your store meets the challenge %s, and passed the tests of all stages%s.", j.challenge, all.caveat())
}
