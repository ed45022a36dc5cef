package clustersim

import "zeyrho/harness/util/stacktrace"

// panicked is deferred while events run. A panic in a step's code is a failure of the node that was
// acting: one of its own invariants is broken, or it has overlooked a case. A panic in the world
// itself is not the nodes' doing, so it is passed on.
func (w *world) panicked() {
	why := recover()
	if why == nil {
		return
	}
	places := stacktrace.PanicOfStep()
	if w.acting == nil || places == nil {
		panic(why)
	}
	for _, place := range places {
		w.tell("    %s", place)
	}
	w.fail("panic", "%v panics in %s: %v", w.acting.id, places[0], why)
}
