package main

import (
	"fmt"
	"log"

	"zeyrho/harness/lab/script/cluster05"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
)

// A write is answered once two disks of three have it.
func Example() {
	const nodes, acks = 3, 2
	cluster := cluster05.New(nodes, acks)
	if err := cluster.StartAll(); err != nil {
		log.Fatal(err)
	}
	cluster.Settle() // messages arrive, and a few heartbeats pass
	leader := cluster.Members[0]

	fmt.Println("n1 reaches nobody, and Alice books")
	cluster.Cuts = [][2]node.ID{{1, 2}, {1, 3}}
	cluster.Turn(leader, replication.Write{
		Request: machine.Request{Command: kv.Put("seat", []byte("Alice"))},
		Reply:   func(r replication.Result) { fmt.Println("Alice hears:", r.Result.Status) },
	})
	cluster.Settle()

	fmt.Println("n1 reaches n2 again")
	cluster.Cuts = [][2]node.ID{{1, 3}}
	cluster.Settle()

	for _, n := range cluster.Members {
		fmt.Printf("%v has %q\n", n.ID, n.Machine.Get("seat").Value)
	}
	// Output:
	// n1 reaches nobody, and Alice books
	// n1 reaches n2 again
	// Alice hears: done
	// n1 has "Alice"
	// n2 has "Alice"
	// n3 has ""
}
