package judge

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/cmdline"
)

func TestSeedsStopAtTheFirstRedAndAnOpenOneIsNoPass(t *testing.T) {
	const green, red, open = cmdline.ExitOK, cmdline.ExitViolation, cmdline.ExitInconclusive
	for _, c := range []struct {
		statuses []int // of the seeds that must be run
		want     int
		ending   string
	}{
		{[]int{green, green, green}, green, "No test failed with seeds 5 to 7.\n"},
		{[]int{open, red}, red, "Seed 6 failed. To reproduce it: make judge-4 SEED=6\n"},
		{[]int{green, open, green}, open, "To try again:\n  make judge-4 SEED=6\n"},
	} {
		var out strings.Builder
		o := options{out: &out, typedCommand: "make judge-4", seed: 5, seedCount: 3, seedChosen: true}
		status, err := o.runSeeds(t.Context(), func(one *options, _ context.Context) (int, error) {
			return c.statuses[one.seed-o.seed], nil
		})
		require.NoError(t, err)
		assert.Equal(t, c.want, status)
		assert.Equal(t, len(c.statuses), strings.Count(out.String(), " of 3)"))
		assert.True(t, strings.HasSuffix(out.String(), c.ending), out.String())
	}
}

func TestTheLineThatRepeatsATestNamesAChosenSeed(t *testing.T) {
	requireVerdict(t, cmdline.ExitViolation, "Rerun: make judge-1 ONLY=hello SEED=7",
		"-stage", "1", "-typed", "make judge-1", "-seed", "7", "-seeds", "2", "--", "false")
}

func TestSeedsThatCannotBeRunAreRefused(t *testing.T) {
	for flags, words := range map[string]string{
		"-seeds 0":                            "at least 1",
		"-seeds 2 -json":                      "the sheet of one seed",
		"-seeds 2 -seed 18446744073709551615": "a smaller seed",
	} {
		requireVerdict(t, cmdline.ExitUsage, words, strings.Fields(flags+" -- true")...)
	}
}
