package rig

import (
	"fmt"

	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
)

// Require ends the run unless op was acknowledged. It is for a write that the rest of a test takes for granted:
// without it, the test would blame the store for losing data that it never had, or pass without evidence. Whether
// the failure itself is the store's fault is left to the checkers.
func (w *Worker) Require(op history.Op) {
	if op.Outcome == history.OK {
		return
	}
	if w.R.Ctx.Err() == nil {
		text := fmt.Sprintf("this test builds on a write that was not acknowledged: %s: %s", describe.Request(op), op.Error)
		w.R.Rec.Event(history.Event{Kind: history.Trouble, Text: text})
	}
	w.R.Abort()
}
