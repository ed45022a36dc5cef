package election

import "time"

// delayIfFull returns how much longer this node waits before it becomes a candidate. With a full
// disk it could accept no writes, so it lets the others go first.
func (e *Election) delayIfFull() time.Duration {
	if e.Replica.Full(0) {
		return 2 * e.timeout
	}
	return 0
}
