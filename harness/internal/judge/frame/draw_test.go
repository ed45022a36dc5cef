package frame

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/internal/awkward"
)

func TestAnySixteenTestsInARowDrawEverything(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for first := range uint64(120) {
		var seen draws
		for n := first; n < first+16; n++ {
			h := drawsFor(n, Features{Large: true}, rng)
			assert.LessOrEqual(t, max(h.largeFirst, h.largeLast), awkward.LargestValue)
			seen.largeFirst, seen.largeLast = max(seen.largeFirst, h.largeFirst), max(seen.largeLast, h.largeLast)
			seen.muchData, seen.cutLog, seen.restart = seen.muchData || h.muchData, seen.cutLog || h.cutLog, seen.restart || h.restart
		}
		assert.True(t, seen.muchData && seen.cutLog && seen.restart, "%+v", seen)
		assert.Greater(t, seen.largeFirst, awkward.UsualBuffer)
		assert.Equal(t, awkward.LargestValue, seen.largeLast)
	}
}

func TestAStoreThatNeedNotTakeLargeValuesGetsNone(t *testing.T) {
	for n := range uint64(120) {
		h := drawsFor(n, Features{}, rand.New(rand.NewPCG(1, n)))
		assert.Equal(t, draws{cutLog: h.cutLog, restart: h.restart}, h)
	}
}
