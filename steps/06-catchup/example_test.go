package main

import (
	"fmt"
	"log"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/script/cluster06"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/06-catchup/store"
)

// A snapshot replaces the front of the log, and a follower that has missed those entries fetches it.
func Example() {
	cluster := cluster06.New(3, store.Config{Catchup: catchup.Config{Every: 1000}})
	cluster.Cuts = [][2]node.ID{{1, 3}} // n3 hears nothing from n1, which leads
	if err := cluster.StartAll(); err != nil {
		log.Fatal(err)
	}
	n1, n3 := cluster.Catchup(1), cluster.Catchup(3)

	const keys, bytesEach = 50, 3
	cluster.Turn(cluster.Members[0], script.Fill(keys, bytesEach)...)
	cluster.Settle() // messages arrive, and a few heartbeats pass
	at, _ := n1.Saved()
	fmt.Printf("n1 has a snapshot up to entry %d, and its log begins at %d\n", at.Index, n1.Replica.Log.First())

	cluster.Cuts = nil
	cluster.Settle()
	fmt.Printf("n3 has fetched %d snapshot, and k1 is %q there\n", n3.Status.Fetched, n3.Replica.Machine.Get("k1").Value)
	// Output:
	// n1 has a snapshot up to entry 51, and its log begins at 52
	// n3 has fetched 1 snapshot, and k1 is "xxx" there
}
