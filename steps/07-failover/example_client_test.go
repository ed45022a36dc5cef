package main_test

import (
	"context"
	"errors"
	"fmt"
	"log"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/05-replication/route"
)

// Alice books a seat in the cluster of make run-7, whichever node leads.
func Example_client() {
	const nodes = "http://127.0.0.1:7007,http://127.0.0.1:7008,http://127.0.0.1:7009"
	c, err := route.Dial(nodes, replication.Leader, client.Config{})
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()

	booking := kv.Put("seat", []byte("Alice")).IfAbsent()
	result, err := c.Do(context.Background(), booking)
	switch {
	case errors.Is(err, kv.ErrUnknown):
		fmt.Println("it may have happened:", err)
	case err != nil:
		fmt.Println("it did not happen:", err)
	default:
		fmt.Println(result.Status)
	}
}
