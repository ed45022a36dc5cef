package locked_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"text/tabwriter"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/02-concurrency/locked"
)

// The page of exercise 2.2 shows the output of this file's examples.

func Example_allStripes() {
	var notes []string
	locks := 0
	s := locked.NewStripedWith(2, func() locked.RWLocker {
		locks++
		return &noted{number: locks, notes: &notes}
	})
	for _, key := range []string{"a", "b", "c"} {
		if _, err := s.Do(context.Background(), kv.Put(key, nil)); err != nil {
			panic(err)
		}
	}

	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "Limit\tItems\tMore\twhat happens to the locks")
	for _, limit := range []int{2, 3} {
		notes = nil
		p, err := s.Scan(context.Background(), kv.Range{Limit: limit})
		if err != nil {
			panic(err)
		}
		fmt.Fprintf(w, "%d\t%s\t%t\t%s\n", limit, strings.Join(keysOf(p), " "), p.More, strings.Join(notes, ", "))
	}
	// Output:
	// Limit   Items   More    what happens to the locks
	// 2       a b     true    take 1, take 2, free, free
	// 3       a b c   false   take 1, take 2, free, free
}
