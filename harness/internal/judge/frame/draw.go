package frame

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/cause"
)

// hand is what one run has drawn of the things that take time. Each run gets a few and leaves the rest plain,
// which finds more than all at once (Groce et al., Swarm Testing, 2012).
type hand struct {
	largeFirst int  // the size of a value that is written before the story; 0 means none
	largeLast  int  // likewise for a value that is written after it, and so is still in the log at the end
	muchData   bool // the store holds muchData bytes
	cutLog     bool // it has had so many writes that its log was cut
	restart    bool // it has been restarted, so a cluster is in a later term
}

const (
	largestValue = 1 << 20 // the protocol's limit
	muchData     = 3 << 20
	// writesPastCut is a number of entries after which the pages have cut the log.
	writesPastCut = 104
)

// deal returns the n-th hand. The things take turns, each at its own pace, and are not left to chance: that way
// every list of tests meets them, in other combinations for each seed.
func deal(n uint64, features Features, rng *rand.Rand) (h hand) {
	h.cutLog = n%4 == 3
	h.restart = n%5 == 0
	if !features.Large {
		return h
	}
	h.muchData = n%8 == 2
	switch n % 3 {
	case 0:
		h.largeFirst = drawLargeSize(rng)
	case 1:
		h.largeLast = drawLargeSize(rng)
	}
	return h
}

// drawLargeSize returns a size beyond the usual buffers of 64 KiB. A third of the time, it is the limit itself.
func drawLargeSize(rng *rand.Rand) int {
	const least = 70 << 10
	if rng.IntN(3) == 0 {
		return largestValue
	}
	return least<<rng.IntN(4) + rng.IntN(least)
}

// Bytes returns how much data Draw and End may write.
func (f *Frame) Bytes() int {
	bytes := f.hand.largeFirst + f.hand.largeLast
	if f.hand.muchData {
		bytes += muchData
	}
	return bytes
}

// Draw does what the run has drawn for the time before its story.
func (f *Frame) Draw() {
	const bulkyValue = 24 << 10
	if size := f.hand.largeFirst; size > 0 {
		f.putLarge(size)
	}
	if f.hand.muchData {
		f.note("%d MiB of data", muchData>>20)
		f.putMany(muchData/bulkyValue, bulkyValue)
	}
	if f.hand.cutLog {
		writes := writesPastCut + f.rng.IntN(writesPastCut/2)
		f.note("%d earlier writes", writes)
		f.putMany(writes, 0)
	}
	if f.hand.restart && !f.Failed() {
		f.note("an earlier restart")
		f.store.Restart()
		f.write(f.put(f.newKey("restarted"), 0))
	}
}

func (f *Frame) putLarge(size int) {
	f.note("a value of %d KiB", size>>10)
	f.write(f.put(f.newKey("large"), size))
}

// putMany has several clients write n new keys.
func (f *Frame) putMany(n, size int) {
	const clients = 5 // Python's servers queue only five connections
	var all sync.WaitGroup
	for client := range clients {
		all.Go(func() {
			for i := client; i < n; i += clients {
				f.write(f.put(f.newKey("many"), size))
			}
		})
	}
	all.Wait()
}

// note records something that was drawn, for a red line to name.
func (f *Frame) note(format string, args ...any) {
	f.r.Rec.Event(history.Event{Kind: history.Note, Node: "drawn", Code: cause.Drawn, Text: fmt.Sprintf(format, args...)})
}

// Drawn returns what a run has drawn, in a few words, or "".
func Drawn(h history.History) string {
	var all []string
	for _, e := range h.Events {
		if e.Code == cause.Drawn {
			all = append(all, e.Text)
		}
	}
	return strings.Join(all, ", ")
}
