package search_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/matrix/engines/search"
	"zeyrho/harness/rig/check"
)

// The test goes one step less deep than the command, so that it takes only seconds.
func TestNothingGoesWrong(t *testing.T) {
	for _, w := range search.Worlds() {
		t.Run(w.Name, func(t *testing.T) {
			w.Depth--
			r, err := search.Run(w)
			require.NoError(t, err)
			require.Equal(t, check.Pass, r.Verdict, "%s", r.Narrative)
			if w.Nodes > 0 {
				require.Equal(t, w.Depth, r.Depth, "all of it was searched")
			}
			require.Greater(t, r.States, 300)
		})
	}
}
