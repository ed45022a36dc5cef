package cases

import "zeyrho/harness/rig"

// Span is a span of time, in nanoseconds since the run began.
type Span struct{ from, to int64 }

// timed calls f and returns when it began and ended.
func timed(r *rig.Run, f func()) Span {
	from := r.Rec.Now()
	f()
	return Span{from, r.Rec.Now()}
}
