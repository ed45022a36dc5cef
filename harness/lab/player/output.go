package player

import (
	"strings"
	"sync"

	"zeyrho/harness/lab/story/storyrun"
)

// output collects what the stories write, and tells from it whether they get anywhere.
type output struct {
	mu   sync.Mutex
	text strings.Builder

	looks int // how often hasProgressed was called
	read  int // how much of the text it has seen
	moves int // how many it has found there
}

func (o *output) Write(b []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.Write(b)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.String()
}

// hasProgressed reports whether a move has begun since it was last called. Other events do not count,
// because a store that spins may cause any number of them.
func (o *output) hasProgressed() bool {
	const (
		// A new program may be kept asleep while the system scans it for malware, or loads it from a
		// shared folder. So one that has written nothing is excused, for some twenty seconds.
		maxLooks = 200
		// A story in Go may make a move for each retry of a client that never gives up.
		maxMoves = 20_000
	)
	text := o.String()
	o.looks++
	if text == "" {
		return o.looks < maxLooks
	}

	end := strings.LastIndex(text, "\n") + 1
	fresh := storyrun.Count(text[o.read:end], storyrun.Move)
	o.read, o.moves = end, o.moves+fresh
	return fresh > 0 && o.moves < maxMoves
}
