package reads

import (
	"slices"
	"time"
)

// sendTimes holds the times at which this node has sent a ReadIndex since it started, oldest first. A reply counts
// only if it repeats one of them, to the nanosecond.
//
// That protects against a clock that is set back. Say n3 asks at 10:05 and restarts, and its clock now
// shows 10:00. A write is acknowledged, and then a read arrives at n3. The delayed reply says 10:05, so
// it seems newer than that read, but its index is from before the write.
type sendTimes []time.Duration

// add records a ReadIndex that is sent now. It drops those sent before the oldest waiting read arrived,
// because their replies cannot serve any read.
func (all *sendTimes) add(now, oldestRead time.Duration) {
	*all = slices.DeleteFunc(*all, func(sent time.Duration) bool { return sent < oldestRead })
	*all = append(*all, now)
}

// answeredBy reports whether the reply answers one of the recorded requests.
func (all *sendTimes) answeredBy(a ReadIndexReply) bool { return slices.Contains(*all, a.Sent) }
