package frame

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAnyEightTestsInARowDrawEverything(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for first := range uint64(120) {
		var seen hand
		for n := first; n < first+8; n++ {
			h := deal(n, Features{Large: true}, rng)
			assert.LessOrEqual(t, max(h.largeFirst, h.largeLast), largestValue)
			seen = hand{max(seen.largeFirst, h.largeFirst), max(seen.largeLast, h.largeLast), seen.muchData || h.muchData, seen.cutLog || h.cutLog, seen.restart || h.restart}
		}
		assert.True(t, seen.muchData && seen.cutLog && seen.restart, "%+v", seen)
		assert.Greater(t, min(seen.largeFirst, seen.largeLast), 64<<10)
	}
}

func TestAStoreThatNeedNotTakeLargeValuesGetsNone(t *testing.T) {
	for n := range uint64(120) {
		f := Frame{hand: deal(n, Features{}, rand.New(rand.NewPCG(1, n)))}
		assert.Zero(t, f.Bytes())
	}
}
