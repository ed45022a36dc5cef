package history_test

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/02-concurrency/store"
)

// open opens step 02's store, as one more process would.
func open(t *testing.T, file string) kv.Store {
	s, err := store.Open(store.Config{File: file, Size: 1 << 20})
	if err != nil {
		t.Fatalf("opening the store: %v", err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Errorf("closing the store: %v", err)
		}
	})
	return s
}

func write(t *testing.T, s kv.Store, seats int) {
	if _, err := s.Do(t.Context(), kv.Put("seats", []byte(strconv.Itoa(seats)))); err != nil {
		t.Errorf("writing %d seats: %v", seats, err)
	}
}

func read(t *testing.T, s kv.Store) int {
	it, err := s.Get(t.Context(), "seats")
	if err != nil {
		t.Errorf("reading the seats: %v", err)
	}
	seats, err := strconv.Atoi(string(it.Value))
	if err != nil {
		t.Errorf("read %q seats, want a number: %v", it.Value, err)
	}
	return seats
}

// clock is a logical clock: every reading advances it.
type clock struct{ ticks atomic.Int64 }

func (c *clock) now() int { return int(c.ticks.Add(1)) }

func TestTheRealStoreIsLinearizable(t *testing.T) {
	file := filepath.Join(t.TempDir(), "store")
	offices := []kv.Store{open(t, file), open(t, file), open(t, file)}
	for range 50 {
		write(t, offices[0], 40)

		var c clock
		var selling sync.WaitGroup
		recorded := make([]bars, len(offices))
		for i, s := range offices {
			selling.Go(func() {
				begin := c.now()
				seats := read(t, s)
				recorded[i] = append(recorded[i], get(seats, begin, c.now()))

				begin = c.now()
				write(t, s, seats-1)
				recorded[i] = append(recorded[i], put(seats-1, begin, c.now()))
			})
		}
		selling.Wait()

		yes(t, "Three ticket offices got these answers from step 02's store. They may lose an update, but each operation has its instant.",
			slices.Concat(recorded...)...)
	}
}

// Bob and then Carol read while Alice still waits for the answer to her put. If Carol reads an outdated
// copy of the file, this is history 2 of chapter 02, which is not linearizable.
func TestACopyOfTheRealStoreThatLagsIsCaught(t *testing.T) {
	record := func(carolReadsACopy bool) bars {
		file := filepath.Join(t.TempDir(), "store")
		alice, bob, carol := open(t, file), open(t, file), open(t, file)
		write(t, alice, 40)
		if carolReadsACopy {
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(file+".copy", data, 0o600); err != nil {
				t.Fatal(err)
			}
			carol = open(t, file+".copy")
		}

		var c clock
		var ops bars
		sent := c.now()
		write(t, alice, 39)
		for _, reader := range []kv.Store{bob, carol} {
			begin := c.now()
			seats := read(t, reader)
			ops = append(ops, get(seats, begin, c.now()))
		}
		return append(ops, put(39, sent, c.now()))
	}

	yes(t, "Alice, Bob and Carol got these answers from one file of step 02's store.", record(false)...)
	no(t, "Bob read step 02's store, and then Carol read an old copy of its file.", record(true)...)
}
