package main_test

import (
	"context"
	"fmt"
	"log"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/01-map/store"
)

// Alice and Bob both want the seat, but only if it is free: a compare-and-set.
func Example() {
	s := store.Open()
	for _, name := range []string{"Alice", "Bob"} {
		r, err := s.Do(context.Background(), kv.Put("seat", []byte(name)).IfAbsent())
		if err != nil {
			log.Fatal(err)
		}
		fmt.Printf("%s: %s, the seat is at version %d\n", name, r.Status, r.Version)
	}
	// Output:
	// Alice: done, the seat is at version 1
	// Bob: conflict, the seat is at version 1
}
