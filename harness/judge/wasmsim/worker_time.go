package wasmsim

import (
	"time"

	"zeyrho/harness/util/procfs"
)

// processorTime returns how long the worker has computed. On a busy machine, that is far less than the time
// that has passed. Only Linux tells. Elsewhere it counts the polls, so that a machine that sleeps does no harm.
func (k *worker) processorTime(polls int) time.Duration {
	if stat, _ := procfs.Process(k.cmd.Process.Pid); stat.User > 0 {
		return stat.User + stat.System
	}
	return time.Duration(polls) * pollInterval
}
