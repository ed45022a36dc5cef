package matrix

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/matrix/recipe"
	"zeyrho/steps/05-replication/transport"
)

func TestWhatIsCopiedFromTheStepsIsUpToDate(t *testing.T) {
	assert.Equal(t, transport.Stamp, protocolStamp, "correct protocolStamp in badinput_peer.go")
	for _, column := range clustered {
		assert.Equal(t, fmt.Sprint(recipe.Levels(column)), fmt.Sprint(readLevels(column)), "correct readLevels in second_act.go")
	}
}
