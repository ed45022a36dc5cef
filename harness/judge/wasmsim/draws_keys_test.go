package wasmsim

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestSomeSeedDrawsAKeyOfAThousandBytes(t *testing.T) {
	longest := 0
	for j := (Job{}); j.Seed < 100; j.Seed++ {
		var p plan
		j.drawData(&p)
		for _, key := range p.keys {
			longest = max(longest, len(key))
		}
	}
	assert.GreaterOrEqual(t, longest, 1000)
}
