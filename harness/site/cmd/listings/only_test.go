package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyTheLinesThatMatterAreShown(t *testing.T) {
	out := strings.Split("$ run\nhead\n    one\n    two\n  lost: violation\n    why\n  rest: pass\n\n✗ fails", "\n")
	kept, err := only("/violation|^✗/", out)
	require.NoError(t, err)
	require.Equal(t, []string{"$ run", "…", "  lost: violation", "    why", "…", "✗ fails"}, kept)

	_, err = only("/gone/", out)
	require.ErrorContains(t, err, "no line matches", "a page must not lose its point in silence")
	_, err = only("violation", out)
	require.ErrorContains(t, err, "not of the form")
}
