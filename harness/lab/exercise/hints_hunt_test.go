package exercise

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/zoo"
)

func TestEveryHuntsFirstHintAsksAboutItsKindOfFailure(t *testing.T) {
	all, err := All("../../..")
	require.NoError(t, err)
	for _, e := range all {
		if e.Dir != "" {
			continue
		}
		lead := leadFor(e.Cell.Checker)
		if e.Cell.World == zoo.GoTest {
			lead = whatDiffers
		}
		assert.NotEmpty(t, lead, "%s: add the checker %q to leadFor, in hints_hunt.go", e.ID, e.Cell.Checker)
		hints, err := e.Hints("../../..")
		require.NoError(t, err)
		assert.Contains(t, hints[0], lead, e.ID)
	}
}

func TestTheLastHintSaysThatSomethingIsMissingOnlyIfItIs(t *testing.T) {
	assert.Contains(t, kindOf(zoo.Edit{Old: "write()\nsync()\n", New: "write()\n"}), "something is missing")
	assert.Contains(t, kindOf(zoo.Edit{Old: "write()\n", New: "cut()\n\twrite()\n"}), "does too much")
	assert.NotContains(t, kindOf(zoo.Edit{Old: "if a < b {\n", New: "if a <= b {\n"}), "missing")
	assert.NotContains(t, kindOf(zoo.Edit{New: "func whole() {}\n"}), "missing")
}
