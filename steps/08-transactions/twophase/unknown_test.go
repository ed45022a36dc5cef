package twophase

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
)

// Whoever adds a request teaches Decode about it first, and then it gets this far.
func TestAnUnknownRequestIsNotTakenForAForget(t *testing.T) {
	m := Over(tree.New())
	r := m.applyPart(2, Part{ID: "T", Do: "ponder"})
	require.Equal(t, kv.Conflict, r.Status)
	require.Equal(t, unknown, m.note("T").state)
}
