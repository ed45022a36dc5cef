package replication

// An Ack repeats the time of its Append, and so tells a leader when it was still followed. But a
// clock can be set back across a restart, and then the times of the previous process look new.
//
// Say n1 sends a heartbeat at 10:05 and restarts. Its clock now shows 10:00, and it leads again, in
// a later term. n2 refuses the late heartbeat in that term. If the refusal said 10:05, n1 would
// believe for five minutes that n2 had just followed it, even after it has been replaced.
//
// So a time counts only in the term in which it was read. From step 07 on, a term ends with the
// process of its leader. In steps 05 and 06 it goes on, but there only a new disk's witnesses depend on
// these times (forgotten_fence.go).

// mayPredateRestart reports whether the time in a may have been read before this process started.
func (r *Replication) mayPredateRestart(a Ack) bool {
	return a.Sent > r.Now
}
