package cmdline

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAStageMayBeNumberedAsOnThePages(t *testing.T) {
	for _, name := range []string{"-stage", "-step"} {
		var stage int
		fs := Flags("try", "")
		StageVar(fs, &stage, "")
		require.NoError(t, Parse(fs, []string{name, "08"}))
		assert.Equal(t, 8, stage, name)
		assert.ErrorContains(t, Parse(fs, []string{name, "last"}), "a stage is a number")
	}
}
