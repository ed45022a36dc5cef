package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"

	"zeyrho/harness/rig/history"
)

// userKeys are few, so that keys come back after a delete. Some of them are odd on purpose.
var userKeys = []string{"a", "ab", "abc", "b", "b/../a", "b b", "ü", "\x00", "z\nz"}

const counter = "counter"

// worker is one goroutine of a workload. It picks at random from everything a store can do.
type worker struct {
	rnd   *rand.Rand
	n     int
	keys  []string
	store recorded
	seen  map[string][]uint64 // the versions of each key that this worker has seen
	queue []history.Op        // operations to do before any random ones
	asks  int
	odd   bool // also write values that are empty or not text, and so not unique
}

func newWorker(c config, n int, s recorded) *worker {
	return &worker{rnd: rand.New(rand.NewPCG(c.seed, uint64(n))), n: n, keys: userKeys, store: s, seen: make(map[string][]uint64)}
}

// run does ops operations. An increment counts as one, however many tries it takes. If the store
// fails an operation, run stops with an error.
func (u *worker) run(ops int) error {
	for range ops {
		var err error
		if u.rnd.IntN(3) == 0 {
			err = increment(u.store, counter)
		} else {
			err = u.ask(u.next())
		}
		if err != nil {
			return fmt.Errorf("user %d: %w", u.n, err)
		}
	}
	return nil
}

func (u *worker) ask(op history.Op) error {
	op = u.store(context.Background(), op)
	u.note(op)
	return failure(op)
}

// note remembers the version that an answer names.
func (u *worker) note(op history.Op) {
	if op.Outcome == history.OK && op.Kind != history.Scan {
		u.seen[op.Key] = append(u.seen[op.Key], op.Version)
	}
}

// next makes up an operation. Now and then it deletes everything, because an empty map with a past
// is not the same as a new one.
func (u *worker) next() history.Op {
	if u.rnd.IntN(100) == 0 {
		for _, key := range u.keys {
			u.queue = append(u.queue, remove(key))
		}
	}
	if len(u.queue) > 0 {
		op := u.queue[0]
		u.queue = u.queue[1:]
		return op
	}
	key := u.keys[u.rnd.IntN(len(u.keys))]
	switch u.rnd.IntN(12) {
	case 0, 1, 2:
		return get(key)
	case 3, 4, 5, 6, 7:
		return history.Op{Kind: history.Put, Key: key, Value: u.value(), If: u.condition(key)}
	case 8, 9:
		return history.Op{Kind: history.Delete, Key: key, If: u.condition(key)}
	}
	return history.Op{
		Kind:  history.Scan,
		Key:   []string{"", "a", "b", "b ", "nothing"}[u.rnd.IntN(5)],
		After: []string{"", "", "ab", "b", "zz"}[u.rnd.IntN(5)],
		Limit: []int{0, 1, 2, 3, 5000}[u.rnd.IntN(5)],
	}
}

// value makes up a value that nobody else writes, or an odd one.
func (u *worker) value() string {
	u.asks++
	if u.odd && u.rnd.IntN(4) == 0 {
		return []string{"", "\xff"}[u.rnd.IntN(2)]
	}
	return fmt.Sprintf("%d-%d %s", u.n, u.asks, strings.Repeat("+", u.rnd.IntN(20)))
}

// condition picks a condition for a write. Half the time there is none. Otherwise it is a version
// that the key has had, recently or long ago, or 0 for absent.
func (u *worker) condition(key string) *uint64 {
	seen := u.seen[key]
	v := uint64(0)
	switch n := u.rnd.IntN(8); {
	case n < 4:
		return nil
	case len(seen) > 0 && n < 6:
		v = seen[len(seen)-1]
	case len(seen) > 0 && n < 7:
		v = seen[u.rnd.IntN(len(seen))]
	}
	return &v
}

// look reads everything once, when all is quiet.
func (u *worker) look() error {
	for _, key := range append([]string{counter}, u.keys...) {
		if err := u.ask(get(key)); err != nil {
			return fmt.Errorf("at the end: %w", err)
		}
	}
	return u.ask(scan(""))
}
