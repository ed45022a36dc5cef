package reads

import (
	"slices"
	"time"
)

// sendTimes holds the times at which this node has sent ReadIndex requests since it started, oldest first. Each reply
// echoes the send time of its request. The node ignores a reply unless that exact time is in this list.
//
// That protects against a clock that is set back. Say n3 sends a request at 10:05 and restarts, and its clock now
// shows 10:00. A write is acknowledged, and then a read arrives at n3. Now the delayed reply arrives, echoing 10:05.
// Its request seems to have been sent after the read arrived, but the reply's index is from before the write.
type sendTimes []time.Duration

// add records that a ReadIndex request is being sent now. It also forgets the requests that were sent before
// oldestRead, the arrival time of the oldest waiting read. Replies to those requests are too old to serve any read.
func (all *sendTimes) add(now, oldestRead time.Duration) {
	*all = slices.DeleteFunc(*all, func(sent time.Duration) bool { return sent < oldestRead })
	*all = append(*all, now)
}

// answeredBy reports whether the reply answers one of the recorded requests.
func (all *sendTimes) answeredBy(a ReadIndexReply) bool { return slices.Contains(*all, a.Sent) }
