package check

import (
	"fmt"
	"html"
	"io"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"zeyrho/harness/rig/history"
)

// maxDrawnOps is how many operations fit on a page that a browser can still show.
const maxDrawnOps = 20_000

// WriteLinHTML writes a page that shows the operations on a key and how far
// they could be put in order, with the events of the run above them.
func WriteLinHTML(w io.Writer, h *history.History, key string, timeout time.Duration) error {
	keys := opsByKey(h)
	i := slices.IndexFunc(keys, func(ops []*history.Op) bool { return ops[0].Key == key })
	if i < 0 {
		return fmt.Errorf("no operation on key %q", key)
	}
	if n := len(keys[i]); n > maxDrawnOps {
		return fmt.Errorf("key %q has %d operations, and a page holds at most %d; choose another key, or a shorter run", key, n, maxDrawnOps)
	}
	numbers := valueNumbers{}
	ops := regOps(keys[i], numbers)
	newPruning(ops)
	assignTurns(ops)
	model := drawnModel(numbers.names())
	_, info := porcupine.CheckOperationsVerbose(model, porcupineOps(ops, endOf(ops)), timeout)
	for _, e := range h.Events {
		if e.Kind != history.Sample {
			info.AddAnnotations([]porcupine.Annotation{{Tag: e.Kind, Start: e.At, End: e.At, Description: e.Text, Details: e.Node}})
		}
	}
	return porcupine.Visualize(model, info, w)
}

// drawnModel returns register as a porcupine model that can describe itself. The slice names gives
// each value by its number.
func drawnModel(names []string) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return register{} },
		Step: func(state, input, _ any) (bool, any) {
			next, ok := state.(register).step(*input.(*regOp))
			return ok, next
		},
		DescribeOperation: func(input, _ any) string { return input.(*regOp).String() },
		DescribeState: func(state any) string {
			r := state.(register)
			if r.knownOpsDone {
				return "the end"
			}
			var value string
			if r.exists {
				value = names[r.value]
			}
			// Porcupine's page takes a state for HTML, and everything else for text.
			return html.EscapeString(r.describe(value))
		},
	}
}
