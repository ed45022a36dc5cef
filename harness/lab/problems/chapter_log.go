package problems

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// logStep is one thing that a store with a write-ahead log does.
type logStep struct {
	kind  string // "write", "sync", "acknowledge" or "show"
	entry int
}

func (s logStep) String() string {
	switch s.kind {
	case "write":
		return fmt.Sprintf("writes entry %d to the log", s.entry)
	case "acknowledge":
		return fmt.Sprintf("acknowledges entry %d", s.entry)
	case "show":
		return fmt.Sprintf("answers a get with the value of entry %d", s.entry)
	}
	return "syncs the log"
}

// exposedAfter returns the steps after which a client knows of an entry that isn't synced.
func exposedAfter(trace []logStep) (unsafe []string) {
	written, synced, known := 0, 0, 0
	for i, s := range trace {
		switch s.kind {
		case "write":
			written = s.entry
		case "sync":
			synced = written
		default:
			known = max(known, s.entry)
		}
		if known > synced {
			unsafe = append(unsafe, letter(i))
		}
	}
	return unsafe
}

func placePowerFailure(rng *rand.Rand) (task, bool) {
	trace := []logStep{{"write", 1}}
	written, acknowledged := 1, 0
	for len(trace) < 14 {
		s := logStep{kind: oneOf(rng, "write", "write", "sync", "acknowledge", "acknowledge", "show")}
		switch {
		case s.kind == "write":
			written++
			s.entry = written
		case s.kind == "acknowledge" && acknowledged < written:
			acknowledged++
			s.entry = acknowledged
		case s.kind == "acknowledge" || s.kind == trace[len(trace)-1].kind:
			continue
		case s.kind == "show":
			s.entry = between(rng, max(1, acknowledged), written)
		}
		trace = append(trace, s)
	}
	unsafe := exposedAfter(trace)
	withoutGets := slices.Clone(trace)
	for i, s := range trace {
		if s.kind == "show" {
			withoutGets[i].entry = 0
		}
	}
	return task{
		text: []string{
			"A careless store does these things, one after another:",
			steps(trace),
			"Right after which steps could a power failure lose a write that a client has been told of, or has read? Write their letters.",
		},
		key: key{unsafeSteps(unsafe, len(trace))},
	}, len(unsafe) <= 7 && len(unsafe) > len(exposedAfter(withoutGets)) && len(exposedAfter(withoutGets)) > 0
}

// recovery returns what a store does with a log that has one entry per frame: "refuse", or the last entry that it keeps.
// notes[i] is how far the log was synced when entry i+1 was written. The entries in bad fail their checksums.
func recovery(notes, bad []int) string {
	firstBad := slices.Min(bad)
	for i, synced := range notes {
		if !slices.Contains(bad, i+1) && synced >= firstBad {
			return "refuse"
		}
	}
	return strconv.Itoa(firstBad - 1)
}

func recoverLogs(rng *rand.Rand) (task, bool) {
	logs := table{"entry\t" + cells([]int{1, 2, 3, 4, 5, 6, 7})}
	var answers []string
	for _, name := range letters(5) {
		notes := []int{0}
		for len(notes) < 7 {
			last := notes[len(notes)-1]
			notes = append(notes, oneOf(rng, last, last, between(rng, last, len(notes))))
		}
		bad := []int{between(rng, 2, 6), between(rng, 3, 7)}[:between(rng, 1, 2)]
		frames := each(notes, func(synced int) string { return fmt.Sprintf("s=%d", synced) })
		for _, entry := range bad {
			frames[entry-1] = "BAD"
		}
		logs.add("log %s\t%s\t", name, strings.Join(frames, "\t"))
		answers = append(answers, recovery(notes, bad))
	}
	return task{
		text: []string{
			"Five stores restart. Each log has seven frames of one entry each. s=2 means that the frame was written when the log was synced up to entry 2. " +
				"A BAD frame fails its checksum, and nothing in it can be read.",
			logs.String(),
			"What should each store do, by the chapter's rule? For A to E, write refuse if it must refuse to open, or else the last entry that it keeps.",
		},
		key: key{perLetter(answers, "refuse").with(digits).alias("refuse", "refused", "refuses").about("log", "entry", "keep", "keeps")},
	}, slices.Contains(answers, "refuse") && len(asSet(answers)) >= 3
}

// answerTimes returns when each request is acknowledged, or 0 if the queue has no room for it.
func answerTimes(arrivals []int, syncTime, room int) (times []int) {
	batchStart, batchSize := -syncTime, 0 // the latest batch, which may still be waiting
	for _, now := range arrivals {
		if now >= batchStart {
			batchStart, batchSize = max(now, batchStart+syncTime), 0
		}
		if batchSize == room {
			times = append(times, 0)
			continue
		}
		batchSize++
		times = append(times, batchStart+syncTime)
	}
	return times
}

func shareSyncs(rng *rand.Rand) (task, bool) {
	const room = 2
	syncTime := between(rng, 6, 9)
	arrivals := []int{between(rng, 1, 5)}
	for len(arrivals) < 9 {
		arrivals = append(arrivals, arrivals[len(arrivals)-1]+oneOf(rng, 1, 1, 2, 3, 5, 14))
	}
	times := answerTimes(arrivals, syncTime, room)
	answers := numeralsOr("refuse", times)
	hasTie := slices.ContainsFunc(arrivals, func(at int) bool { return slices.Contains(times, at) })
	return task{
		text: []string{
			fmt.Sprintf("A store uses group commit, without a timer. A sync takes %d ms, and everything else takes no time. While a sync is in progress, "+
				"the queue has room for two requests, and any more are refused. Nobody retries. Nine writes arrive at these times, in ms:", syncTime),
			table{cells(arrivals)}.String(),
			"For each write, in order, give the time at which it is acknowledged, or write refuse if the store must refuse it.",
		},
		key: key{sequence(answers, "refuse").with(anyNumbers).labelled(numerals(arrivals), letters(len(arrivals))).
			alias("refuse", "refused").about("ms", "at", "write")},
	}, !hasTie && slices.Contains(times, 0) && len(asSet(answers)) >= 5
}
