package matrix

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/rig/feature"
)

func TestTheTagNoHTTPLeavesOutNoCellOfSteps01And02(t *testing.T) {
	for _, s := range httpScenarios() {
		for _, c := range s.Cells {
			assert.True(t, feature.Server.In(c.Column), "make step-N would not run %s on step %s: list it in All instead", s.Name, c.Column)
		}
	}
}
