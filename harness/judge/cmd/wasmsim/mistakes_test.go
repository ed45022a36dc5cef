package main

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/mistakes"
	"zeyrho/harness/judge/mistakes/mutant"
	"zeyrho/harness/judge/wasmsim"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/slow"
)

// missedMistakes lists the mistakes that the default seeds do not find. The judge finds them.
var missedMistakes = []string{
	"the-log-is-never-cut",                // no run is long enough to demand it
	"votes-are-asked-one-after-another",   // this is merely slow
	"a-reply-from-an-earlier-term-counts", // these three need rarer accidents
	"a-new-leader-trusts-old-acknowledgements",
	"a-follower-commits-before-that-check",

	"a-follower-appends-after-a-gap", // these two need a second message to arrive within the gap
	"a-snapshot-is-installed-after-a-gap",
}

func TestTeethFindTheMistakes(t *testing.T) {
	if !slow.Full() {
		t.Skip("it takes a quarter of an hour: FULL=1")
	}
	t.Parallel()
	for _, m := range diffsIn(t, mistakes.Classic, mistakes.Simulator) {
		if m.Stage() >= wasmsim.FirstStage && !slices.Contains(missedMistakes, m.Name) {
			t.Run(m.Name, func(t *testing.T) {
				t.Parallel()
				assert.Regexp(t, "^✗", firstVerdict(t, m.Stage(), writeStore(t, m.Name)))
			})
		}
	}
}

func TestTeethSpareTheRightVariants(t *testing.T) {
	if !slow.Full() {
		t.Skip("it takes ten minutes: FULL=1")
	}
	t.Parallel()
	for _, shape := range mistakes.Shapes {
		t.Run(shape, func(t *testing.T) {
			t.Parallel()
			requireStatus(t, cmdline.ExitOK, wasmsim.LastStage, writeShape(t, shape), "-seeds", "200")
		})
	}
	for _, v := range diffsIn(t, mistakes.Variants) {
		if v.Stage() == 0 {
			continue // only the judge runs those of the parts
		}
		t.Run(v.Name, func(t *testing.T) {
			t.Parallel()
			requireStatus(t, cmdline.ExitOK, v.Stage(), writeStore(t, v.Name), "-seeds", "200")
		})
	}
}

var withMutants = flag.Bool("mutants", false, "run the default seeds on the mutants of stage 08")

// harmfulMutants returns the mutants that are not known to be harmless, and one program that has them
// all, each under its index.
func harmfulMutants(t *testing.T) ([]mutant.Mutant, store) {
	stage, err := mutant.Subject{}.Original("../../../..")
	require.NoError(t, err)
	all, err := mutant.Subject{}.Mutants("../../../..")
	require.NoError(t, err)
	harmless, err := mutant.Subject{}.Harmless()
	require.NoError(t, err)
	all = slices.DeleteFunc(all, func(m mutant.Mutant) bool { return harmless[m.Name] != "" })

	sources := map[string]mistakes.Source{}
	for i, m := range all {
		sources[fmt.Sprint(i)] = mistakes.Source(m.Source)
	}
	combined, alone, err := mistakes.Combine(mistakes.Source(stage), sources)
	require.NoError(t, err)
	require.Empty(t, alone, "these mutants change more than functions")
	return all, writeSource(t, combined)
}

// Those that are left to the judge run too, so the log shows which of them could come off that list.
func TestTheDefaultSeedsFindTheMutants(t *testing.T) {
	if !*withMutants {
		t.Skip("it runs 40 seeds on each mutant that survives: -mutants")
	}
	leftToTheJudge, err := mutant.LeftToTheJudge()
	require.NoError(t, err)
	all, combined := harmfulMutants(t)
	compiled := combined.compile(t)
	for i, m := range all {
		t.Run(m.Folder(), func(t *testing.T) {
			t.Parallel()
			verdict := firstVerdictOf(t, compiled, combined.choose(fmt.Sprint(i)).options(t, "-stage", fmt.Sprint(mutant.Stage)))
			headline, _, _ := strings.Cut(verdict, "\n")
			t.Logf("%s: %s", m.Name, headline)
			if leftToTheJudge[m.Name] == "" {
				assert.Regexp(t, "^✗", verdict, m.Name)
			}
		})
	}
}

func TestAMutantRunsAmongTheOthersAsItDoesAlone(t *testing.T) {
	if !*withMutants {
		t.Skip("it compiles all mutants: -mutants")
	}
	t.Parallel()
	all, combined := harmfulMutants(t)
	for i := 0; i < len(all); i += 50 {
		assert.Equal(t, digests(t, writeSource(t, mistakes.Source(all[i].Source)), 1, 3), digests(t, combined.choose(fmt.Sprint(i)), 1, 3), all[i].Name)
	}
}
