package history_test

import (
	"fmt"
	"os"
	"text/tabwriter"

	"zeyrho/steps/02-concurrency/internal/history"
)

// The page of exercise 2.6 shows the output of this file's example.

func Example_linearizable() {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 3, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "history\tAlice\tBob\tCarol\treturns")
	for _, row := range []struct {
		name string
		ops  bars
	}{
		{"1", bars{put(39, 0, 9), get(39, 2, 5), get(40, 4, 7)}},
		{"2", bars{put(39, 0, 9), get(39, 2, 4), get(40, 5, 7)}},
		{"2, bars touch", bars{put(39, 0, 9), get(39, 2, 4), get(40, 4, 7)}},
		{"3", bars{put(39, 0, history.Never), get(40, 3, 4), get(39, 6, 7)}},
		{"3, with an ok", bars{put(39, 0, 2), get(40, 3, 4), get(39, 6, 7)}},
	} {
		fmt.Fprint(w, row.name)
		for _, op := range row.ops {
			fmt.Fprintf(w, "\t%s", words(op))
		}
		verdict, err := history.Check(40, row.ops)
		if err != nil {
			panic(err)
		}
		fmt.Fprintf(w, "\t%v\n", verdict)
	}
	// Output:
	// history         Alice                Bob              Carol            returns
	// 1               put 39, 0 to 9       get 39, 2 to 5   get 40, 4 to 7   true
	// 2               put 39, 0 to 9       get 39, 2 to 4   get 40, 5 to 7   false
	// 2, bars touch   put 39, 0 to 9       get 39, 2 to 4   get 40, 4 to 7   true
	// 3               put 39, 0 to Never   get 40, 3 to 4   get 39, 6 to 7   true
	// 3, with an ok   put 39, 0 to 2       get 40, 3 to 4   get 39, 6 to 7   false
}
