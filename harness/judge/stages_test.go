package judge

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/mistakes"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig/cmdline"
)

func TestEveryStageKeepsItsGuaranteesAndShowsTheNextFailure(t *testing.T) {
	for i, next := range []string{"contention", "lost-reply", "kill", "disk-gone", "months-of-writes", "leader-dies", "half-a-transfer", ""} {
		step := i + 1
		t.Run(fmt.Sprint(step), func(t *testing.T) {
			if 5 <= step && step <= 7 {
				skipUnlessFull(t, "half a minute")
			}
			program := stageProgram(t, step)
			dir := t.TempDir()
			status, said := tryInto(t, dir, "-stage", fmt.Sprint(step), "--", program)
			require.Equal(t, cmdline.ExitOK, status, "%s", said)
			guarantees, breaks, _ := strings.Cut(said, "What still breaks\n")
			assert.NotContains(t, guarantees, "✗")
			levels, _ := stages.UpTo(step)
			for _, level := range levels {
				assertEveryPairReached(t, dir, level.Tests...)
			}
			if next == "" {
				assert.Empty(t, breaks)
				assertFaultsHappened(t, dir)
			} else {
				assert.Contains(t, breaks, "✗ "+next+":")
			}
		})
	}
}

func TestAStageDoesNotKeepTheNextStagesGuarantees(t *testing.T) {
	t.Parallel()
	program := stageProgram(t, 2)
	said := requireStatus(t, cmdline.ExitViolation, "-stage", "3", "--", program)
	assert.Contains(t, said, "✗ lost-reply:")
	assert.Contains(t, said, "try -stage 3 -scenario lost-reply -seed 1 -- ")
	assert.NotContains(t, said, "2. concurrency", "nothing is said after the first broken guarantee")
}

func TestTeethSpareTheVariantsOfTheStages(t *testing.T) {
	skipUnlessFull(t, "half a minute for each store")
	for _, v := range diffsIn(t, mistakes.Variants) {
		if v.Stage() == 0 {
			continue // parts_test.go has those of the parts
		}
		t.Run(v.Name, func(t *testing.T) {
			requireStatus(t, cmdline.ExitOK, "-stage", fmt.Sprint(v.Stage()), "--", storeProgram(t, v.Name))
		})
	}
}

// isFound reports whether try finds c's mistake, with the hint that fits.
func (c redCase) isFound(t testing.TB, seed int) (found bool, said string) {
	status, said := try(t, "-stage", fmt.Sprint(c.store.Stage()), "-scenario", c.Test, "-seed", fmt.Sprint(seed), "--", storeProgram(t, c.store.Name))
	return status == cmdline.ExitViolation && strings.Contains(unwrapped(said), c.Hint), said
}

func TestTeethFindTheClassicMistakes(t *testing.T) {
	skipUnlessFull(t, "seconds for each mistake")
	for _, c := range redCases(t, mistakes.Classic) {
		t.Run(c.store.Name, func(t *testing.T) {
			if c.Test != "rules" {
				t.Parallel()
			}
			c.skipIfBlind(t)
			found, said := c.isFound(t, 1)
			assert.True(t, found, "not found, or not with a hint that says %q:\n%s", c.Hint, said)
		})
	}
}

// BenchmarkMistakes measures how often try finds each mistake:
//
//	go test ./harness/judge -run '^$' -bench Mistakes -benchtime 10x
func BenchmarkMistakes(b *testing.B) {
	for _, c := range redCases(b, mistakes.Classic) {
		b.Run(c.store.Name, func(b *testing.B) {
			storeProgram(b, c.store.Name) // the build is not timed
			runs, hits := 0, 0
			for b.Loop() {
				runs++
				found, said := c.isFound(b, runs)
				if found {
					hits++
				} else {
					b.Log(said)
				}
			}
			b.ReportMetric(float64(hits)/float64(runs), "found/run")
		})
	}
}
