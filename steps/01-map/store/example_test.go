package store_test

import (
	"context"
	"fmt"
	"log"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/01-map/store"
)

// The store needs no shell and no server: a program opens it and calls it.
func Example() {
	ctx := context.Background()
	s := store.Open()
	if _, err := s.Do(ctx, kv.Put("seats", []byte("40"))); err != nil {
		log.Fatal(err)
	}
	seats, err := s.Get(ctx, "seats")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("%s seats, version %d\n", seats.Value, seats.Version)
	// Output: 40 seats, version 1
}
