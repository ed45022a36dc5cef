package steptest

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/matrix"
	"zeyrho/harness/matrix/batch"
)

// plan returns how many jobs make step-N leaves out on our code after a change to its settings, and what it says about them.
func plan(step string, change func(*tester)) (leftOut int, said string) {
	var out strings.Builder
	t := &tester{step: step, afterStories: true, isOurs: true, out: &out, flags: batch.Flags{Seed: 1, Seeds: 1}}
	change(t)
	t.writeSkipped()
	return len(slices.Concat(t.allJobs())) - len(slices.Concat(t.jobs())), out.String()
}

func TestOnlySteps07And08LeaveOutScenariosAndSaySo(t *testing.T) {
	inUsualEnvironment(t)
	for _, step := range steps() {
		leftOut, said := plan(step, func(*tester) {})
		if step < "07" {
			assert.Zero(t, leftOut, step)
			assert.Empty(t, said)
			continue
		}
		assert.Positive(t, leftOut, step)
		assert.Regexp(t, `^  Skipped \d+ fault tests of the optional chapters`, said)
		assert.NotRegexp(t, `.{81}`, said)
	}
	for _, name := range optionalScenarios {
		assert.NotEmpty(t, matrix.Find(name).Cells, name)
	}
}

func TestAnEditOrFULLOrCIRunsTheOptionalScenarios(t *testing.T) {
	for name, change := range map[string]func(*tester){
		"an edit":       func(run *tester) { run.isOurs = false },
		"FULL=1":        func(run *tester) { run.flags.Full = true },
		"SEEDS=20":      func(run *tester) { run.flags.Seeds = 20 },
		"SEED=2":        func(run *tester) { run.flags.Seed = 2 },
		"the verb step": func(run *tester) { run.afterStories = false },
		"CI":            func(*tester) { t.Setenv("CI", "true") },
		".ci/run":       func(*tester) { t.Setenv("STRICT", "1") },
		"NOCACHE=1":     func(*tester) { t.Setenv("NOCACHE", "1") },
	} {
		for _, step := range []string{"07", "08"} {
			inUsualEnvironment(t)
			leftOut, said := plan(step, change)
			assert.Zero(t, leftOut, name)
			assert.Empty(t, said, name)
		}
	}
}
