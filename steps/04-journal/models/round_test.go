// These tests make random calls of the journal and of the store, on a simulated disk that fails now
// and then. After every call, the real thing must agree with a model: a few naive lines that say
// what it should have done.
//
// The limits are set so low that even a short run keeps reaching them. The tests use the virtual time
// of testing/synctest, so waiting costs nothing.
package models_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

// round is one run of the test: a series of random calls, determined by a seed.
type round struct {
	*rand.Rand
	t      *testing.T
	events []string // the first describes the settings
}

// newRound returns a round that prints its settings and its last events if t fails.
func newRound(t *testing.T, seed uint64) *round {
	r := &round{Rand: rand.New(rand.NewPCG(seed, 0)), t: t}
	t.Cleanup(func() {
		if t.Failed() {
			last := r.events[max(1, len(r.events)-15):]
			t.Logf("seed %d, %s, ends like this:\n%s", seed, r.events[0], strings.Join(last, "\n"))
		}
	})
	return r
}

// tell records an event.
func (r *round) tell(format string, args ...any) {
	r.events = append(r.events, fmt.Sprintf(format, args...))
}

// oneIn returns true once in n calls, on average.
func (r *round) oneIn(n int) bool { return r.IntN(n) == 0 }

// pick returns one of the choices.
func pick[T any](r *round, choices ...T) T { return choices[r.IntN(len(choices))] }
