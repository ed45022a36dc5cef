package cli

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/rig/cmdline"
)

func TestOnlyWhatCanBeShrunkenIs(t *testing.T) {
	for _, args := range [][]string{
		{"shrink"},
		{"shrink", "-scenario", "power-loss", "-steps", "1"},
		{"shrink", "-scenario", "power-loss", "-steps", "x"},
		{"shrink", "-scenario", "power-loss", "-bug", "none"},
		{"shrink", "stray"},
	} {
		assert.Equal(t, cmdline.ExitUsage, Run(t.Context(), args), "%q", args)
	}
	assert.Equal(t, cmdline.ExitOK, Run(t.Context(), []string{"shrink", "-h"}))
}
