package check

import (
	"time"

	"github.com/anishathalye/porcupine"

	"zeyrho/harness/rig/history"
)

// OrderedInWindows reports whether a search that takes size operations at a time finds an order of
// ops, which must all be on one key.
func OrderedInWindows(ops []history.Op, size int) bool {
	prepared := regOps(inCallOrder(ops), valueNumbers{})
	newPruning(prepared)
	return searchInWindows(prepared, size, time.Now().Add(time.Minute)) == porcupine.Ok
}
