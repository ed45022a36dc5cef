package main_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/store"
)

// The store is opened twice. The second time it replays Alice's booking, so Bob is too late.
func Example() {
	path, err := os.MkdirTemp("", "seats")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(path)
	dir, err := disk.OpenDir(path)
	if err != nil {
		log.Fatal(err)
	}

	for _, name := range []string{"Alice", "Bob"} {
		s, err := store.Open(dir, store.Config{})
		if err != nil {
			log.Fatal(err)
		}
		r, err := s.Do(context.Background(), kv.Put("seat", []byte(name)).IfAbsent())
		if err != nil {
			log.Fatal(err)
		}
		fmt.Printf("%d entries replayed; %s: %s\n", s.Found().Entries, name, r.Status)
		if err := s.Close(); err != nil {
			log.Fatal(err)
		}
	}
	// Output:
	// 0 entries replayed; Alice: done
	// 2 entries replayed; Bob: conflict
}
