package reads

import (
	"slices"
	"time"
)

// questions holds the times at which this process has sent a ReadIndex, oldest first. An answer
// counts only if it repeats one of them, to the nanosecond.
//
// Say n3 asks at 10:05 and restarts, and its clock now shows 10:00. A write is acknowledged, and
// then a read arrives at n3. The late answer says 10:05, so it seems newer than that read. But it
// knows nothing of the write.
type questions []time.Duration

// add records a question that is sent now. It drops the questions from before the oldest waiting
// read, because their answers are of no use.
func (all *questions) add(now, oldestRead time.Duration) {
	*all = slices.DeleteFunc(*all, func(sent time.Duration) bool { return sent < oldestRead })
	*all = append(*all, now)
}

// answeredBy reports whether a answers one of the questions.
func (all *questions) answeredBy(a ReadIndexReply) bool { return slices.Contains(*all, a.Sent) }
