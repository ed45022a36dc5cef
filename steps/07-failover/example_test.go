package main_test

import (
	"fmt"
	"log"
	"strings"

	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/script/cluster07"
	"zeyrho/steps/07-failover/store"
)

// The leader dies, and the other two nodes elect the next. They run in one goroutine, so try other moves:
// "cut leader" in place of "kill leader", for instance.
func Example() {
	cluster := cluster07.New(3, store.Config{})
	play := func(moves ...string) {
		for _, move := range moves {
			if err := cluster.Do(script.Line{Words: strings.Fields(move)}); err != nil {
				log.Fatalf("%s: %v", move, err)
			}
		}
	}
	show := func() {
		leader := cluster.Leader()
		if leader == nil {
			fmt.Println("nobody leads")
			return
		}
		fmt.Printf("%v leads in term %v, and the seat is %s's\n", leader.ID, leader.Term, leader.Machine.Get("seat").Value)
	}

	play("cluster", "put seat Alice", "settle")
	show()
	play("kill leader")
	show()
	play("wait 5s")
	show()

	// Output:
	// n1 leads in term 1.n1, and the seat is Alice's
	// nobody leads
	// n3 leads in term 2.n3, and the seat is Alice's
}
