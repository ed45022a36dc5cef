package rebalance

import (
	"testing"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
)

// Whoever adds a step lists it in steps first, and then it gets this far.
func TestAnUnknownStepIsNotTakenForDone(t *testing.T) {
	m := Over(tree.New())
	r := m.applyStep(2, Entry{Do: "verify", Move: Move{Layout: Layout{Number: 1}}})
	if r.Status != kv.Conflict || m.State.Layout.Number != 0 {
		t.Error("A phase that is none of the six was carried out. It should be refused.")
	}
}
