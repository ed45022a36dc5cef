package matrix_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/matrix"
)

func TestOnlyCellsThatAreMadeOfPlansCanBeShrunken(t *testing.T) {
	_, err := new(matrix.Runner).Shrink(t.Context(), "baseline", 1)
	assert.ErrorContains(t, err, "power-loss, disk-errors and bit-rot")
}
