package sim

import (
	"path"
	"runtime"
	"strings"

	"zeyrho/harness/internal/sys/stacktrace"
)

// panicked is deferred while events run. A panic in a step's code is a failure of the node that was
// acting: one of its own invariants is broken, or it has overlooked a case. A panic in the world
// itself is not the nodes' doing, so it is passed on.
func (w *world) panicked() {
	why := recover()
	if why == nil {
		return
	}
	frames := stack()
	if w.acting == nil || len(frames) == 0 || !strings.HasPrefix(frames[0].Function, steps) {
		panic(why)
	}
	for _, f := range frames {
		if strings.HasPrefix(f.Function, steps) {
			w.tell("    %s, %s:%d", strings.TrimPrefix(f.Function, steps), path.Base(f.File), f.Line)
		}
	}
	w.fail("panic", "%v panics%s: %v", w.acting.id, stacktrace.Here(), why)
}

// The import path prefixes of this module and of its nodes.
const (
	module = "zeyrho/"
	steps  = module + "steps/"
)

// stack returns the stack frames that belong to this module, innermost first. In a panic, the first
// frame is the culprit.
func stack() (own []runtime.Frame) {
	pcs := make([]uintptr, 100)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(3, pcs)])
	for {
		f, more := frames.Next()
		if strings.HasPrefix(f.Function, module) {
			own = append(own, f)
		}
		if !more {
			return own
		}
	}
}
