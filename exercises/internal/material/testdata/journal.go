package main

import (
	"context"
	"fmt"
	"log"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/store"
)

func main() {
	dir, err := disk.OpenDir("data")
	if err != nil {
		log.Fatal(err)
	}
	s, err := store.Open(dir, store.Config{})
	if err != nil {
		log.Fatal(err)
	}
	defer s.Close()
	r, err := kv.Update(context.Background(), s, "starts", func(old []byte) ([]byte, error) {
		fmt.Printf("started before: %q\n", old)
		return append(old, '|'), nil
	})
	fmt.Println(r.Status, r.Version, err)
}
