package frame

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"

	"zeyrho/harness/history"
	"zeyrho/harness/internal/awkward"
	"zeyrho/harness/internal/cause"
)

// draws is what one run has drawn of the things that take time. Each run gets a few and leaves the rest plain,
// which finds more than all at once (Groce et al., Swarm Testing, 2012).
//
// Megabytes come after the story. A right store may stop for a moment to take a snapshot of them, and lose its
// leader, which would upset what most stories stage.
type draws struct {
	largeFirst int  // the size of a value that is written before the story; 0 means none
	cutLog     bool // the store has had so many writes before the story that its log was cut
	restart    bool // it has been restarted before the story, so a cluster is in a later term

	largeLast int  // the size of a value that is written after the story, and so is still in the log at the end
	muchData  bool // muchData bytes are written after the story
}

const (
	muchData = 2 << 20
	// WritesForCut is a number of entries after which the pages have cut the log.
	WritesForCut = 104
)

// drawsFor returns the n-th draws of a cycle. The things take turns, each at its own pace, and are not left to chance: that way
// every list of tests meets them, in other combinations for each seed.
func drawsFor(n uint64, features Features, rng *rand.Rand) (d draws) {
	d.cutLog = n%5 == 3
	d.restart = n%7 == 5
	if !features.Large {
		return d
	}
	if n%3 == 0 {
		d.largeFirst = awkward.UsualBuffer + 1 + rng.IntN(awkward.UsualBuffer)
	}
	switch n % 16 {
	case 1:
		d.largeLast = awkward.LargestValue
	case 10:
		d.muchData = true
	case 2, 4, 6, 8, 12, 14:
		d.largeLast = awkward.UsualBuffer<<rng.IntN(3) + 1 + rng.IntN(awkward.UsualBuffer)
	}
	return d
}

// Draw does what the run has drawn for the time before its story.
func (f *Frame) Draw() {
	if size := f.draws.largeFirst; size > 0 {
		f.putLarge(size)
	}
	if f.draws.cutLog {
		writes := WritesForCut + f.rng.IntN(WritesForCut/4)
		f.note("%d earlier writes", writes)
		f.putMany(writes, 0)
	}
	if f.draws.restart && !f.Failed() {
		f.note("an earlier restart")
		f.store.Restart()
		f.write(f.put(f.newKey("restarted"), 0))
	}
}

// FillSnapshot writes a value of the largest size, and then so much that the log is cut. It is for a story that
// needs a snapshot, and leaves the store the time to send it.
func (f *Frame) FillSnapshot() {
	if f.features.Large {
		f.putLarge(awkward.LargestValue)
		f.putMany(WritesForCut, 0)
	}
}

// drawLast does what the run has drawn for the time after its story.
func (f *Frame) drawLast() {
	const bulkyValue = 128 << 10
	if size := f.draws.largeLast; size > 0 {
		f.putLarge(size)
	}
	if f.draws.muchData {
		f.note("%d MiB of data", muchData>>20)
		f.putMany(muchData/bulkyValue, bulkyValue)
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
