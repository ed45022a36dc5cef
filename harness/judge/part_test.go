package judge

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/history"
)

func TestALongNarrativeKeepsItsRelatedLines(t *testing.T) {
	h := history.History{Events: []history.Event{{Kind: cause.RelatedLine, At: 3, Text: "put"}}}
	for at := range int64(2 * testbed.ShortNarrative) {
		h.Events = append(h.Events, history.Event{Code: cause.Narrative, At: at, Text: "put"})
	}
	narrative := shortNarrative(h)
	require.Len(t, narrative, 3+testbed.ShortNarrative)
	assert.Equal(t, []history.Event{{Text: "…"}, {Code: cause.Narrative, At: 3, Text: "put"}, {Text: "…"}}, narrative[:3])
}
