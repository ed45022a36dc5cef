package gateway

import (
	"testing/synctest"

	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/limits"
)

// shrinkLimits gives the process the limits that the seed of a run draws. Nothing may be running.
func (w *Deployment) shrinkLimits(h history.Header) {
	w.limits = limits.Draw(h.Seed, h.Scenario+" "+h.Column)

	// Every piece takes a round trip, and every sync holds up its node. With less than this, a
	// snapshot of a few keys would take longer than the clients wait.
	w.limits.AtLeast("catchup.pieceBytes", 128)
	w.limits.AtLeast("snapshot.syncBytes", 128)

	w.limits.Set()
	if len(w.limits) > 0 {
		w.Recorder.Event(w.limits.Event())
	}
}

// Lift gives a limit its real value for the rest of the run.
func (w *Deployment) Lift(name string) {
	if _, small := w.limits[name]; !small {
		return
	}
	synctest.Wait() // no code of the steps is running now
	delete(w.limits, name)
	w.limits.Set()
	w.Recorder.Event(history.Event{Kind: history.Note, Text: name + " has its real value from now on"})
}
