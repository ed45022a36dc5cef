package replication

import "zeyrho/steps/05-replication/node"

// An Ack repeats the time of its Append, and so tells a leader when it was still followed. But a
// clock can be set back across a restart, and then the times of the previous process look new.
//
// Say n1 sends a heartbeat at 10:05 and restarts. Its clock now shows 10:00, and it leads again, in
// a later term. n2 refuses the late heartbeat in that term. If the refusal said 10:05, n1 would
// believe for five minutes that n2 had just followed it, even after it has been replaced.
//
// So a time counts only in the term in which it was read. From step 07 on, a term ends with the
// process of its leader. In steps 05 and 06 it goes on, but there no read depends on these times.

// timedForTerm returns a, the answer to m, without its time if m belongs to another term.
func timedForTerm(a Ack, m Append) Ack {
	if a.Epoch != m.Epoch {
		a.Sent = 0
	}
	return a
}

// timedByThisProcess returns a without its time, if an earlier process may have read that time.
func (r *Replication) timedByThisProcess(a Ack) Ack {
	fromTheFuture := a.Sent > r.Now
	if fromTheFuture || fencesEarlierTerm(a) {
		a.Sent = 0
	}
	return a
}

// fencesEarlierTerm reports whether a refuses a message of an earlier term. Nodes of older releases
// leave the time in such a refusal. Any other refusal names a position, unless the log is empty.
func fencesEarlierTerm(a Ack) bool {
	var nowhere node.Position
	return !a.OK && a.At == nowhere && a.Last != nowhere
}
