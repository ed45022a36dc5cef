package main

import (
	"fmt"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/mvcc"
)

// Alice tries to spend the same 100 twice. Each payment is one entry of the log, and says which
// version of her account it has seen. So it writes both accounts, or neither.
func Example() {
	m := mvcc.NewMap(tree.New())
	m.Apply(kv.Entry{Version: 1, Command: kv.Put("alice", []byte("100"))})

	pay := func(to string) mvcc.Txn {
		return mvcc.Txn{
			If:  map[string]kv.Version{"alice": 1},
			Put: map[string]mvcc.Value{"alice": mvcc.Value("0"), to: mvcc.Value("100")},
		}
	}
	fmt.Println("pay bob:", m.ApplyTxn(2, pay("bob")).Status)
	fmt.Println("pay zoe:", m.ApplyTxn(3, pay("zoe")).Status)

	for _, it := range m.Scan(kv.Range{}).Items {
		fmt.Printf("%s = %s, version %d\n", it.Key, it.Value, it.Version)
	}
	// Output:
	// pay bob: done
	// pay zoe: conflict
	// alice = 0, version 2
	// bob = 100, version 2
}
