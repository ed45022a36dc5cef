package stages

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/rig/edgecase"
)

func TestHelloWritesEveryOddValue(t *testing.T) {
	var written []string
	for _, p := range new(prober).protocolProbes() {
		if p.Method == "PUT" {
			written = append(written, p.Body)
		}
	}
	assert.Subset(t, written, edgecase.Values())
}

func TestHelloEndsBeforeAStoreCutsItsLog(t *testing.T) {
	const entriesBeforeCut, entriesAtStart = 100, 5
	assert.LessOrEqual(t, len(new(prober).protocolProbes()), entriesBeforeCut-entriesAtStart)
}
