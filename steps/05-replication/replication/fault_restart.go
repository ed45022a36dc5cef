package replication

import "zeyrho/steps/05-replication/node"

// A message may have been meant for an earlier process, even one with another disk. Say a heartbeat
// with Last = 2 is delayed, while n2 acknowledges entries 3 to 5 and is then wiped. If n2 believed
// that heartbeat, it would think that it had caught up at entry 2: see fault_torn.go.
//
// So each AppendEntriesReply has the number of its process, and each AppendEntries repeats the number that the leader last
// heard. A process that finds its own there knows that the message was sent after it had started.

// processNumber tells a process that starts now from the earlier ones of its node: they had another
// disk or another log, or started at another time. It is never 0, which a leader repeats until it has heard a number.
func processNumber(r *node.Replica) uint64 {
	return (r.Disk + r.Log.Last().Index + uint64(r.Now)) | 1<<63
}

// mayPredateProcess reports whether m may have been sent before this process started.
func (r *Replication) mayPredateProcess(m AppendEntries) bool {
	return m.Echo != r.process
}

// An AppendEntriesReply repeats the time of its AppendEntries, and so tells a leader when it was still followed. But a
// clock can be set back across a restart, and then the times of the previous process look new.
//
// Say n1 sends a heartbeat at 10:05 and restarts. Its clock now shows 10:00, and it leads again. The
// AppendEntriesReply of n2 is delayed, and arrives when that clock shows 10:05 once more. n1 would believe that n2 has
// just followed it, although n2 may have fenced it minutes ago.
//
// So each AppendEntries has the number of its process too, and the AppendEntriesReply repeats it. A time counts only for the
// process that read it, and only in the term in which it was read.

// mayPredateRestart reports whether the time in a may have been read before this process started.
func (r *Replication) mayPredateRestart(a AppendEntriesReply) bool {
	return a.Echo != r.process
}
