package judge

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/judge/grade"
	"zeyrho/harness/judge/pairwise"
	"zeyrho/harness/judge/stages"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/history"
)

func TestAGreenLineNeedsMostPairsOfEveryTable(t *testing.T) {
	after := func(reached int) verdict {
		events := slices.Concat(pairwise.Events(5000, nil), pairwise.Events(100, make([]string, 100-reached)))
		return decided("held-txns", nil, append(events, history.Event{Kind: cause.Untested, Text: "nothing was held"})...)
	}
	assert.Equal(t, grade.Pass, after(51).result)
	assert.Equal(t, grade.Inconclusive, after(50).result)
	assert.Regexp(t, "only 1 of 100 pairs .*; nothing was held", after(1).finding.Reason)
}

// assertEveryPairReached checks the histories that tryInto has left of those tests that enumerate their cases.
func assertEveryPairReached(t *testing.T, outputDir string, tests ...stages.Test) {
	t.Helper()
	for _, test := range tests {
		if !test.Traits.Enumerates {
			continue
		}
		counted := false
		for _, e := range readHistory(t, outputDir, test.Name).Events {
			if e.Code == pairwise.Reached {
				counted = true
				t.Logf("%s: %s", test.Name, e.Text)
				assert.Zero(t, e.Value, "%s: %s", test.Name, e.Text)
			}
		}
		assert.True(t, counted, "%s has not counted its pairs", test.Name)
	}
}
