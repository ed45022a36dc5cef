package judge

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/history"
)

func TestALongStoryKeepsItsRelatedLines(t *testing.T) {
	h := history.History{Events: []history.Event{{Kind: cause.RelatedLine, At: 3, Text: "put"}}}
	for at := range int64(2 * testbed.ShortStory) {
		h.Events = append(h.Events, history.Event{Code: cause.Story, At: at, Text: "put"})
	}
	story := shortStory(h)
	require.Len(t, story, 3+testbed.ShortStory)
	assert.Equal(t, []history.Event{{Text: "…"}, {Code: cause.Story, At: 3, Text: "put"}, {Text: "…"}}, story[:3])
}
