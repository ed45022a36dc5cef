package tree_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
)

// A command that passes Check may enter the log, and then it is too late to refuse it.
func TestTheTreeKnowsEveryOpThatPassesCheck(t *testing.T) {
	put := kv.Entry{Version: 1, Command: kv.Put("k", []byte("40"))}
	for op := range 256 {
		e := kv.Entry{Version: 2, Command: kv.Command{Op: kv.Op(op), Key: "k", Value: []byte("1")}}
		if e.Command.Check() != nil {
			continue
		}
		want, got := kv.NewMap(), tree.New()
		want.Apply(put)
		got.Apply(put)

		var result kv.Result
		require.NotPanics(t, func() { result = got.Apply(e) }, "op %d needs a case in Map.Change", op)
		require.Equal(t, want.Apply(e), result, "op %d must give the same result as in kv.Map", op)
		require.Equal(t, want.Get("k"), got.Get("k"), "op %d must leave the same item as in kv.Map", op)
	}
}
