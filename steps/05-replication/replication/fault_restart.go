package replication

import "zeyrho/steps/05-replication/node"

// A message may have been meant for an earlier process, even one with another disk. Say a heartbeat
// with Last = 2 is delayed, while n2 acknowledges entries 3 to 5 and is then wiped. If n2 believed
// that heartbeat, it would think that it had caught up at entry 2: see fault_torn.go.
//
// So each Ack has the number of its process, and each Append repeats the number that the leader last
// heard. A process that finds its own there knows that the message was sent after it had started.

// processNumber tells a process that starts now from the earlier ones of its node: they had another
// disk, or started at another time. It is never 0, which a leader repeats until it has heard a number.
func processNumber(r *node.Replica) uint64 {
	return (r.Disk + uint64(r.Now)) | 1<<63
}

// mayPredateProcess reports whether m may have been sent before this process started.
func (r *Replication) mayPredateProcess(m Append) bool {
	return m.Echo != r.process
}

// An Ack repeats the time of its Append, and so tells a leader when it was still followed. But a
// clock can be set back across a restart, and then the times of the previous process look new.
//
// Say n1 sends a heartbeat at 10:05 and restarts. Its clock now shows 10:00, and it leads again, in
// a later term. n2 refuses the late heartbeat in that term. If the refusal said 10:05, n1 would
// believe for five minutes that n2 had just followed it, even after it has been replaced.
//
// So a time counts only in the term in which it was read. From step 07 on, a term ends with the
// process of its leader. In steps 05 and 06 it goes on, but there only a new disk's witnesses depend on
// these times (fault_forgotten_fence.go).

// mayPredateRestart reports whether the time in a may have been read before this process started.
func (r *Replication) mayPredateRestart(a Ack) bool {
	return a.Sent > r.Now
}
