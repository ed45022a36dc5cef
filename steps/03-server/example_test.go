package main_test

import (
	"context"
	"fmt"
	"log"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
	"zeyrho/steps/03-server/store"
)

// Alice sends one booking three times. Under the same number it is a retry, and under a new number it is not.
func Example() {
	ctx := context.Background()
	s := store.Open(store.Config{})
	hers, err := s.OpenSession(ctx)
	if err != nil {
		log.Fatal(err)
	}
	booking := kv.Put("seat", []byte("Alice")).IfAbsent()
	for _, number := range []uint64{1, 1, 2} {
		r, err := s.DoOnce(ctx, session.Identity{Session: hers, Number: number}, booking)
		if err != nil {
			log.Fatal(err)
		}
		fmt.Printf("request %d: %s\n", number, r.Status)
	}
	// Output:
	// request 1: done
	// request 1: done
	// request 2: conflict
}
