package replication

import "zeyrho/steps/05-replication/node"

// A message may have been meant for an earlier process, even one with another disk. Say a heartbeat
// with Last = 2 is delayed, while n2 acknowledges entries 3 to 5 and is then wiped. If n2 believed
// that heartbeat, it would think that it had caught up at entry 2: see torn.go.
//
// So each Ack has the number of its process, and each Append repeats the number that the leader last
// heard. A process that finds its own there knows that the message was sent after it had started.

// processNumber tells a process that starts now from the earlier ones of its node: they had another
// disk, or started at another time. It is never 0, which a leader repeats until it has heard a number.
func processNumber(r *node.Replica) uint64 {
	return (r.Disk + uint64(r.Now)) | 1<<63
}

// withEcho returns body, with its echo filled in if it is an Append, or its process if it is an Ack.
func (r *Replication) withEcho(to node.ID, body any) any {
	switch m := body.(type) {
	case Append:
		m.Echo = r.processes[to]
		return m
	case Ack:
		m.Process = r.process
		return m
	}
	return body
}

// mayPredateProcess reports whether m may have been sent before this process started.
func (r *Replication) mayPredateProcess(m Append) bool {
	return m.Echo != r.process
}
