package cmdline

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAStageMayBeNumberedAsOnThePages(t *testing.T) {
	var stage int
	fs := Flags("try", "")
	StageVar(fs, &stage, "")
	require.NoError(t, Parse(fs, []string{"-stage", "08"}))
	assert.Equal(t, 8, stage)
	assert.ErrorContains(t, Parse(fs, []string{"-stage", "last"}), "a stage is a number")
}
