package main_test

import (
	"context"
	"fmt"
	"log"
	"sync"
	"sync/atomic"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/02-concurrency/locked"
)

// A hundred goroutines want the same seat at the same time, and exactly one gets it.
func Example() {
	s := locked.NewMap()
	var sold atomic.Int32
	var customers sync.WaitGroup
	for range 100 {
		customers.Go(func() {
			r, err := s.Do(context.Background(), kv.Put("seat", []byte("taken")).IfAbsent())
			if err != nil {
				log.Fatal(err)
			}
			if r.Status == kv.Done {
				sold.Add(1)
			}
		})
	}
	customers.Wait()
	fmt.Println("tickets sold:", sold.Load())
	// Output: tickets sold: 1
}
