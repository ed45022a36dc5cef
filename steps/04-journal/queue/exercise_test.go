package queue_test

import (
	"errors"
	"fmt"
	"os"
	"text/tabwriter"
	"time"

	"zeyrho/steps/04-journal/queue"
)

// The page of exercise 4.4 shows the output of this file's examples.

var bounds = queue.Config{Bytes: 100, Wait: 10 * time.Second}

func Example_enter() {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "bytes in line\tthe first has waited\tsize\treturns")
	for _, row := range []struct {
		inLine int
		waited time.Duration
		size   int
	}{
		{60, time.Second, 40}, {60, time.Second, 41}, {60, 10 * time.Second, 1}, {60, 11 * time.Second, 1}, {0, 0, 5000},
	} {
		q, start := queue.New[string](bounds), time.Unix(0, 0)
		if row.inLine > 0 {
			q.Enter("the first", row.inLine, start)
		}
		returns := "a place"
		if _, err := q.Enter("the newcomer", row.size, start.Add(row.waited)); errors.Is(err, queue.ErrFull) {
			returns = "ErrFull"
		}
		fmt.Fprintf(w, "%d\t%v\t%d\t%s\n", row.inLine, row.waited, row.size, returns)
	}
	// Output:
	// bytes in line   the first has waited   size   returns
	// 60              1s                     40     a place
	// 60              1s                     41     ErrFull
	// 60              10s                    1      a place
	// 60              11s                    1      ErrFull
	// 0               0s                     5000   a place
}

func Example_late() {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "now\tlate returns\tstill in line")
	for _, now := range []int64{10, 11, 16} {
		q := queue.New[string](bounds)
		q.Enter("Alice", 1, time.Unix(0, 0))
		q.Enter("Bob", 1, time.Unix(5, 0))
		work, late := q.Take(10, 100, time.Unix(now, 0))
		fmt.Fprintf(w, "%ds\t%v\t%v\n", now, late, work)
	}
	// Output:
	// now   late returns   still in line
	// 10s   []             [Alice Bob]
	// 11s   [Alice]        [Bob]
	// 16s   [Alice Bob]    []
}
