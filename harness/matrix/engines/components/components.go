// Package components tests single components of steps 01 to 04 against models, with random calls.
//
// A short run of a whole store never fills a table of 10,000 sessions or a file of 64 MiB. So here
// each part is used alone, with limits so small that it meets them all the time. A seed draws the
// limits and a series of calls. After every call, the part must agree with a model: a few naive
// lines that say what it should have done.
//
// Parts with goroutines run in a bubble of testing/synctest. There a wait costs nothing, and
// synctest.Wait returns when everything that a call set off has happened.
package components

import (
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"

	"zeyrho/harness/rig/limits"
	"zeyrho/harness/util/stacktrace"
)

// Trial compares one part with its model.
type Trial struct {
	Name      string // the checker's name
	Guarantee string
	rounds    int  // how many series of calls a seed draws
	bubble    bool // whether the clock is synctest's
	run       func(*round)
}

// All returns the trials.
func All() []Trial {
	return []Trial{
		{"map", "the store of step 01 answers like a naive map", 10, false, plainMap},
		{"stripes", "a map with one lock or with several answers like a naive map", 12, false, lockedMaps},
		{"codec", "a command has one encoding, and other bytes are refused", 10, false, encodings},
		{"file", "a mapped file serves until it is full, and says what has been done to it", 24, false, mappedFile},
		{"wire", "a store behind a client and a server answers like a naive map", 3, true, overTheWire},
		{"http", "every request gets the status, code and ETag that the server's table promises", 6, true, requests},
		{"places", "a server keeps to its limits on connections, requests, transfers and time", 40, true, crowdedServer},
		{"sessions", "a request is applied once, and the session that has been quiet longest is forgotten", 30, true, sessions},
		{"outcomes", "a client retries under the same number, and never takes silence for a no", 40, true, retries},
		{"directory", "a real directory behaves like the simulated disk", 3, false, directory},
		{"queue", "the queue keeps its order and its bounds in bytes and time", 60, false, queueing},
		{"commits", "a store answers, syncs, refuses and restarts as its settings say", 100, true, commits},
		{"journal", "a journal can be appended to, read, cut and opened again, whenever its disk fails", 120, false, journalling},
	}
}

// Run tries the rounds that seed draws, times as many as usual, and returns the first broken
// promise. Files go below dir. Only one trial may run at a time, because limits belong to the
// process.
func (trial Trial) Run(t *testing.T, seed uint64, times int, dir string) error {
	defer limits.Values{}.Set()
	for n := range trial.rounds * times {
		own := seed + uint64(n)<<32
		r := &round{
			Rand: rand.New(rand.NewPCG(own, uint64(crc32.ChecksumIEEE([]byte(trial.Name))))),
			n:    n, dir: dir, limits: limits.Draw(own, trial.Name).Only("journal", "durable"),
		}
		r.limits.Set()
		play := func(*testing.T) { r.guard(func() { trial.run(r) }) }
		if trial.bubble {
			r.guard(func() { synctest.Test(t, play) })
		} else {
			play(t)
		}
		if r.broken != "" {
			return fmt.Errorf("%s\n%s", r.broken, r.excerpt())
		}
	}
	return nil
}

// round is one series of calls. Only its own goroutine may use it.
type round struct {
	*rand.Rand
	n      int // counts the rounds of a trial, from 0
	dir    string
	limits limits.Values
	story  []string // the first line describes the part and its settings
	broken string   // the first broken guarantee; "" if there is none
}

// need ends the round unless ok is true.
func (r *round) need(ok bool, format string, args ...any) {
	if ok {
		return
	}
	for i, arg := range args {
		if arg == nil { // an error that was expected
			args[i] = "none"
		}
	}
	r.broken = fmt.Sprintf(format, args...)
	panic(r.broken)
}

// must ends the round if what was done has failed.
func (r *round) must(what string, err error) {
	r.need(err == nil, "%s fails, though nothing is wrong: %v", what, err)
}

// same ends the round unless what was done had the outcome that the model expects.
func (r *round) same(what, got, want string) {
	r.need(got == want, "%s: the answer is “%s”, but should be “%s”", what, got, want)
}

// guard calls f, and records a panic as a broken guarantee. Synctest panics if goroutines are left
// over, which is no news after an earlier breach.
func (r *round) guard(f func()) {
	defer func() {
		if p := recover(); p != nil && r.broken == "" {
			r.broken = fmt.Sprintf("panic%s: %v", stacktrace.Here(), p)
		}
	}()
	f()
}

// tell adds a line to the story.
func (r *round) tell(format string, args ...any) {
	r.story = append(r.story, fmt.Sprintf(format, args...))
}

// excerpt returns the first line of the story and its end.
func (r *round) excerpt() string {
	const most = 15
	lines := r.story
	if left := len(lines) - 1 - most; left > 1 {
		lines = append([]string{lines[0], fmt.Sprintf("… %d lines later:", left)}, lines[1+left:]...)
	}
	return "  " + strings.Join(lines, "\n  ")
}

// oneIn returns true once in n calls, on average.
func (r *round) oneIn(n int) bool { return r.IntN(n) == 0 }

// pick returns one of the choices.
func pick[T any](r *round, choices ...T) T { return choices[r.IntN(len(choices))] }

// smallLimits returns the constants that this round makes small, as the end of a sentence.
func (r *round) smallLimits() string {
	if len(r.limits) == 0 {
		return ""
	}
	return "; " + r.limits.String()
}
