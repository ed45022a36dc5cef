package cli

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/rig/feature"
)

func TestAStepIsNamedInWords(t *testing.T) {
	for column, want := range map[string]string{
		"04":              "step 04",
		"07-election":     "step 07 (election)",
		"07-controlplane": "step 07 (control plane)",
		feature.YourNodes: "your store",
	} {
		assert.Equal(t, want, stepName(column))
	}
}
