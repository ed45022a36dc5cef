package txn

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
)

// Whoever adds an operation teaches kv.Command.Check about it first, and then it gets this far.
func TestAnUnknownOperationIsNotTakenForADelete(t *testing.T) {
	_, err := itemAfter(kv.Command{Op: 99, Key: "seats"}, 7)
	require.ErrorIs(t, err, kv.ErrInvalid)
}
