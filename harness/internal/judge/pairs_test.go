package judge

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/internal/judge/pairwise"
	"zeyrho/harness/internal/judge/stages"
)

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
