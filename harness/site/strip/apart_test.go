package strip

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/story/diagram"
)

func TestANodeAndAClientKeepTheirPlaces(t *testing.T) {
	quiet := Frame{
		Logs:     []diagram.Log{{Name: "n1"}, {Name: "n2"}},
		Requests: []Request{{Client: "Bob", Text: "get seat"}},
	}
	busy := quiet
	busy.Messages = []diagram.Message{{From: "n1", To: "n2", Text: "heartbeat", Fate: "lost"}}
	busy.Requests = []Request{{Client: "Alice", Text: "put seat Alice"}, quiet.Requests[0]}
	busy.Calls = []Call{{Client: "Alice", Server: "n1", Asks: true}}

	pictures, signs := DrawApart([]Strip{{From: 1, Frames: []Frame{quiet}}, {From: 1, Frames: []Frame{busy}}})
	require.Len(t, pictures, 2)
	for _, name := range []string{"n2", "Bob"} {
		place := regexp.MustCompile(`<text .*>` + name + `<`).FindString(pictures[0])
		require.NotEmpty(t, place)
		assert.Contains(t, pictures[1], place)
	}
	assert.Contains(t, pictures[1], "n1 to n2 (lost)")
	assert.Contains(t, signs, "Thick arrow")
}
