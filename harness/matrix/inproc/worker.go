package inproc

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"

	"zeyrho/harness/rig/history"
)

// Counter is the key that workers increment.
const Counter = "counter"

// Worker is one goroutine of a workload. It picks at random from everything a store can do.
type Worker struct {
	Rand  *rand.Rand
	n     int
	Keys  []string
	Store Recorded
	seen  map[string][]uint64 // the versions of each key that this worker has seen
	queue []history.Op        // operations to do before any random ones
	Asks  int                 // how many values it has made up
	Odd   bool                // also write values that are empty or not text, and so not unique
}

// NewWorker returns worker number n, which uses keys.
func NewWorker(rnd *rand.Rand, n int, keys []string, s Recorded) *Worker {
	return &Worker{Rand: rnd, n: n, Keys: keys, Store: s, seen: make(map[string][]uint64)}
}

// Run does ops operations. An increment counts as one, however many tries it takes. If the store
// fails an operation, Run stops with an error.
func (u *Worker) Run(ops int) error {
	for range ops {
		var err error
		if u.Rand.IntN(3) == 0 {
			err = Increment(u.Store, Counter)
		} else {
			err = u.Ask(u.Next())
		}
		if err != nil {
			return fmt.Errorf("user %d: %w", u.n, err)
		}
	}
	return nil
}

// Ask does op, and returns an error if the store fails it.
func (u *Worker) Ask(op history.Op) error {
	op = u.Store(context.Background(), op)
	u.Note(op)
	return failure(op)
}

// Note remembers the version that an answer names.
func (u *Worker) Note(op history.Op) {
	if op.Outcome == history.OK && op.Kind != history.Scan {
		u.seen[op.Key] = append(u.seen[op.Key], op.Version)
	}
}

// Next makes up an operation. Now and then it deletes everything, because an empty map with a past
// is not the same as a new one.
func (u *Worker) Next() history.Op {
	if u.Rand.IntN(100) == 0 {
		for _, key := range u.Keys {
			u.queue = append(u.queue, Remove(key))
		}
	}
	if len(u.queue) > 0 {
		op := u.queue[0]
		u.queue = u.queue[1:]
		return op
	}
	key := u.Keys[u.Rand.IntN(len(u.Keys))]
	switch u.Rand.IntN(12) {
	case 0, 1, 2:
		return Get(key)
	case 3, 4, 5, 6, 7:
		return history.Op{Kind: history.Put, Key: key, Value: u.Value(), If: u.condition(key)}
	case 8, 9:
		return history.Op{Kind: history.Delete, Key: key, If: u.condition(key)}
	}
	return history.Op{
		Kind:  history.Scan,
		Key:   []string{"", "a", "b", "b ", "nothing"}[u.Rand.IntN(5)],
		After: []string{"", "", "ab", "b", "zz"}[u.Rand.IntN(5)],
		Limit: []int{0, 1, 2, 3, 5000}[u.Rand.IntN(5)],
	}
}

// Value makes up a value that nobody else writes, or an odd one.
func (u *Worker) Value() string {
	u.Asks++
	if u.Odd && u.Rand.IntN(4) == 0 {
		return []string{"", "\xff"}[u.Rand.IntN(2)]
	}
	return fmt.Sprintf("%d-%d %s", u.n, u.Asks, strings.Repeat("+", u.Rand.IntN(20)))
}

// condition picks a condition for a write. Half the time there is none. Otherwise it is a version
// that the key has had, recently or long ago, or 0 for absent.
func (u *Worker) condition(key string) *uint64 {
	seen := u.seen[key]
	v := uint64(0)
	switch n := u.Rand.IntN(8); {
	case n < 4:
		return nil
	case len(seen) > 0 && n < 6:
		v = seen[len(seen)-1]
	case len(seen) > 0 && n < 7:
		v = seen[u.Rand.IntN(len(seen))]
	}
	return &v
}

// Look reads everything once, when all is quiet.
func (u *Worker) Look() error {
	for _, key := range append([]string{Counter}, u.Keys...) {
		if err := u.Ask(Get(key)); err != nil {
			return fmt.Errorf("at the end: %w", err)
		}
	}
	return u.Ask(Scan(""))
}
