package judge

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/internal/cmdline"
	"zeyrho/harness/internal/judge/sight"
	"zeyrho/harness/internal/mistakes"
)

// mistake is a change to a stage. The type is local so that tables need not name its fields.
type mistake mistakes.Change

// stage is a stage of solutions/from-scratch, perhaps with a mistake in it.
type stage struct {
	dir     string
	overlay string  // the file for go's flag -overlay
	change  mistake // only the fields that decide the program
}

func newStage(t testing.TB, m mistake) stage {
	s := stage{
		dir:     filepath.Join(repository(t), "solutions", "from-scratch", fmt.Sprintf("%02d", m.Stage)),
		overlay: filepath.Join(t.TempDir(), "overlay.json"),
		change:  mistake{Stage: m.Stage, File: m.File, Old: m.Old, New: m.New},
	}
	replace := map[string]string{}
	if m.File != "" {
		original := filepath.Join(s.dir, m.File)
		text, err := os.ReadFile(original)
		require.NoError(t, err)
		require.Equal(t, 1, strings.Count(string(text), m.Old), "how often %s has %q", original, m.Old)
		replace[original] = filepath.Join(t.TempDir(), m.File)
		require.NoError(t, os.WriteFile(replace[original], []byte(strings.Replace(string(text), m.Old, m.New, 1)), 0o644))
	}
	text, err := json.Marshal(map[string]any{"Replace": replace})
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(s.overlay, text, 0o644))
	return s
}

// build returns the stage's program.
func (s stage) build(t testing.TB) string {
	return buildOnce(t, s.change, func(program string) {
		runGo(t, s.dir, "build", "-buildvcs=false", "-overlay", s.overlay, "-o", program)
	})
}

// The tests that judge these changes are skipped with -short.
func TestEveryChangeFitsItsStage(t *testing.T) {
	all := append(slices.Clone(unscriptedMistakes), withoutLastPiece)
	for _, c := range slices.Concat(mistakes.Mistakes, mistakes.Variants) {
		all = append(all, mistake(c))
	}
	for _, c := range slices.Concat(powerCases, cacheCases) {
		all = append(all, c.mistake)
	}
	for _, c := range evidenceCases {
		all = append(all, c.mistake)
	}
	for _, m := range all {
		newStage(t, m)
	}
	for challenge, shortcuts := range mistakes.Shortcuts {
		for _, c := range shortcuts {
			assert.NoError(t, mistakes.WriteAnswer(repository(t), t.TempDir(), challenge, c), c.Name)
		}
	}
}

func TestEveryStageKeepsItsGuaranteesAndShowsTheNextFailure(t *testing.T) {
	for i, next := range []string{"contention", "lost-reply", "kill", "disk-gone", "months-of-writes", "leader-dies", "half-a-transfer", ""} {
		step := i + 1
		t.Run(fmt.Sprint(step), func(t *testing.T) {
			if 5 <= step && step <= 7 {
				skipIfShort(t, "half a minute")
			}
			program := newStage(t, mistake{Stage: step}).build(t)
			dir := t.TempDir()
			status, said := tryInto(t, dir, "-step", fmt.Sprint(step), "--", program)
			require.Equal(t, cmdline.ExitOK, status, "%s", said)
			guarantees, breaks, _ := strings.Cut(said, "What still breaks\n")
			assert.NotContains(t, guarantees, "✗")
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
	program := newStage(t, mistake{Stage: 2}).build(t)
	status, said := try(t, "-step", "4", "--", program)
	assert.Equal(t, cmdline.ExitViolation, status)
	assert.Contains(t, said, "✗ lost-reply:")
	assert.Contains(t, said, "try -step 4 -scenario lost-reply -seed 1 -- ")
	assert.NotContains(t, said, "4. ", "nothing is said after the first broken guarantee")
}

func TestOtherRightAnswersPass(t *testing.T) {
	skipIfShort(t, "half a minute for each store")
	for _, v := range mistakes.Variants {
		t.Run(v.Name, func(t *testing.T) {
			s := newStage(t, mistake(v))
			status, said := try(t, "-step", fmt.Sprint(v.Stage), "--", s.build(t))
			require.Equal(t, cmdline.ExitOK, status, "%s", said)
		})
	}
}

// finds reports whether try finds m, with the hint that fits.
func finds(t testing.TB, m mistakes.Change, program string, seed int) (found bool, said string) {
	status, said := try(t, "-step", fmt.Sprint(m.Stage), "-scenario", m.Scenario, "-seed", fmt.Sprint(seed), "--", program)
	return status == cmdline.ExitViolation && strings.Contains(unwrapped(said), m.Hint), said
}

func TestEveryMistakeIsFound(t *testing.T) {
	skipIfShort(t, "seconds for each mistake")
	for _, m := range mistakes.Mistakes {
		t.Run(m.Name, func(t *testing.T) {
			if m.Scenario != "rules" {
				t.Parallel()
			}
			if m.Scenario == "on-the-disks" {
				needSight(t, sight.Power)
			}
			program := newStage(t, mistake(m)).build(t)
			var all string
			for seed := 1; seed <= 3; seed++ {
				found, said := finds(t, m, program, seed)
				if found {
					return
				}
				all += said
			}
			t.Errorf("not found with three seeds, or not with a hint that says %q:\n%s", m.Hint, all)
		})
	}
}

// BenchmarkMistakes measures how often try finds each mistake:
//
//	go test ./harness/internal/judge -run '^$' -bench Mistakes -benchtime 10x
func BenchmarkMistakes(b *testing.B) {
	for _, m := range mistakes.Mistakes {
		b.Run(m.Name, func(b *testing.B) {
			program := newStage(b, mistake(m)).build(b)
			runs, hits := 0, 0
			for b.Loop() {
				runs++
				found, said := finds(b, m, program, runs)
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
