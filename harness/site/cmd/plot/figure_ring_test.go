package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/testdir"
)

func TestTheRingShowsWhatTheChapterSays(t *testing.T) {
	var got strings.Builder
	require.NoError(t, run([]string{"08-ring"}, &got))
	for _, label := range []string{"ann: b", "tom: a", "eve: a → c", "ida: a → c"} {
		assert.Contains(t, got.String(), ">"+label+"<")
	}
	assert.Equal(t, 2, strings.Count(got.String(), "→"), "keys that move")

	want := testdir.Text(t, "../../../../docs/assets/08-ring.svg")
	assert.Equal(t, want, got.String(), "go run ./harness/site/cmd/plot 08-ring > docs/assets/08-ring.svg redraws it")
}
