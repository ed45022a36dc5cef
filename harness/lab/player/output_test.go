package player

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/util/stall"
)

func TestOnlyANewMoveIsProgress(t *testing.T) {
	var out output
	after := func(kind storyrun.Kind, times int) bool {
		for range times {
			require.NoError(t, storyrun.Event{Kind: kind, Text: "move"}.Write(&out))
		}
		return out.hasProgressed()
	}
	assert.True(t, after(storyrun.Move, 0), "it is still starting")
	assert.True(t, after(storyrun.Move, 1))
	assert.False(t, after(storyrun.Move, 0))
	assert.False(t, after(storyrun.Turn, 3))
	assert.True(t, after(storyrun.Move, 1))
	assert.False(t, after(storyrun.Move, 20_000), "no story has that many")
}

func TestASpinIsNotPlacedInAProbe(t *testing.T) {
	const stacks = `SIGQUIT: quit

goroutine 1 [running]:
zeyrho/steps/internal/reporter.Line(0x1)
	/zeyrho/steps/internal/reporter/reporter.go:28 +0x1
zeyrho/steps/01-map/kv.(*Map).Apply(0x1)
	/zeyrho/steps/01-map/kv/map.go:43 +0x1
`
	assert.Equal(t, "The store spins in kv.(*Map).Apply, map.go:43.", failureIn(stacks, stall.Spinning).Text)
}
