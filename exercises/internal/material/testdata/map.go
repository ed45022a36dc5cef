package main

import (
	"context"
	"fmt"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/01-map/store"
)

func main() {
	s, ctx := store.Open(), context.Background()
	r, err := s.Do(ctx, kv.Put("seats", []byte("40")))
	fmt.Println(r.Status, r.Version, err)
	seats, err := s.Get(ctx, "seats")
	fmt.Println(string(seats.Value), seats.Version, err)
}
